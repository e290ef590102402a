# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# move past the broker's consumer timeout.
# bats file_tags=harm,oldbroker

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned && be_patient; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=move_timeout_$BATS_TEST_NUMBER
	t=$q.target
	queue declare "$t"
}

drain() { receive -q "$1" --until-empty; }

fill_with_timeout() {
	limits_classic || skip 'a scan has no consumer timeout since RabbitMQ 4.3'
	need_control ctl
	be_impatient 1000 300
	fill "$q" 20 --queue-type classic
}

# Only a copy that awaits its confirm at the moment of a timeout can be repeated.
@test "deliveries that the broker took back are not published" {
	fill_with_timeout
	move -v --filter k=a --rate 5 "$q" "$t" 2>err
	timeouts=$(grep -c 'subscribing again' err)
	drain "$t" >moved
	[ "$(sort -nu moved)" = "$(seq 20)" ]
	[ "$(wc -l <moved)" -le $((20 + timeouts)) ]
}

@test "a judge that is too slow for the timeout does not start over for ever" {
	fill_with_timeout
	run -1 move -W 60 --filter 'body>1' --judge "sh -c 'sleep 1; false'" "$q" "$t"
	[[ $output == *"the broker's consumer timeout ends before queue '$q' is examined; lower --prefetch: "* ]]
	await_depth 30 20 "$q"
}

@test "messages that came back are not moved again after a timeout" {
	fill_with_timeout
	queue bind "$q" amq.direct "$q"
	queue bind "$t" amq.direct "$q"
	move -v -W 30 --filter k=a --rate 5 -e amq.direct "$q" 2>err
	timeouts=$(grep -c 'subscribing again' err)
	drain "$t" >moved
	[ "$(sort -nu moved)" = "$(seq 20)" ]
	[ "$(wc -l <moved)" -le $((20 + timeouts)) ]
}

@test "a peek that is too slow for the timeout does not start over for ever" {
	fill_with_timeout
	run -75 receive -q "$q" --peek --rate 10 -W 120
	[[ $output == *"the peek is incomplete: it had to start over three times without progress: "* ]]
	await_depth 30 20 "$q"
}
