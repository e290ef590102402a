# SPDX-License-Identifier: MIT
# A headers exchange ignores a binding's x- headers unless its mode ends in -with-x.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=ignored.$BATS_TEST_NUMBER
	queue declare "$q"
}

refused() { [[ $output == *": the broker would ignore the header 'x-region'; names that begin with x- need --match=$1 "* ]]; } # MODE

warned() { # EXCHANGE MODE
	[ "${output#*: }" = "warning: a binding to exchange '$1' ignores the header 'x-region'; names that begin with x- need --match=$2" ]
}

@test "bind refuses an ignored header, and unbind removes such a binding of another client" {
	run -64 queue bind "$q" amq.headers --arg x-region=eu
	refused all-with-x
	run -67 send -e amq.headers -H x-region=us other
	run -64 queue bind "$q" amq.match --arg a=1 --arg x-region=eu --arg x-match=any
	refused any-with-x

	peer bind "$q" amq.headers '' '{"x-region": "eu", "x-match": "all"}'
	send -e amq.headers -H x-region=us other
	run -0 queue unbind "$q" amq.headers --arg x-region=eu
	[ -z "$output" ]
	run -67 send -e amq.headers -H x-region=us other
}

@test "bind is silent about compared headers, the broker's own arguments and other exchange types" {
	exchange declare "$q" direct
	for words in 'amq.match --match=all-with-x --arg x-region=eu' 'amq.match --arg X-Region=eu --arg x=1' \
		'amq.match --arg x-stream-partition-order:int=0' 'amq.topic --arg x-region=eu' "$q --arg x-region=eu"; do
		# shellcheck disable=SC2086 # several words
		run -0 queue bind "$q" $words
		[ -z "$output" ]
	done
}

@test "bind warns a user who may not find out the exchange's type" {
	need_control ctl
	exchange declare "$q" headers
	add_guest rmq-test-binder '' '.*' '.*'
	AMQP_URL=$guest_url run queue bind "$q" "$q" --arg x-region=eu
	delete_guest rmq-test-binder
	[ "$status" -eq 0 ]
	warned "$q" all-with-x
}

@test "a listener refuses an ignored header, and accepts the mode that it names" {
	for mode in all any; do
		run -64 receive_logs_headers --durable -e "$q" --match=$mode --until-empty x-region=eu
		refused $mode-with-x
		listen=(receive_logs_headers --durable -e "$q" -q "$q.$mode" "--match=$mode-with-x" --until-empty x-region=eu)
		"${listen[@]}"
		for region in us eu; do send --require-route=no -e "$q" -r key -H x-region=$region $region; done
		run -0 "${listen[@]}"
		[ "$output" = key:eu ]
	done
}
