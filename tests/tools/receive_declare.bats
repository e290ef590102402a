# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What the receivers declare, and what they do without the permission to.
# bats file_tags=slow

# Variables are assigned by spawn and by bats; single-quoted scripts are for other shells.
# shellcheck disable=SC2154,SC2016

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=receive_declare_$BATS_TEST_NUMBER
}

@test "an explicit --declare=auto creates the queue with --until-empty" {
	for option in --declare=auto -d; do
		receive -q "$q$option" --until-empty "$option"
		queue stat "$q$option"
	done
}

# bats test_tags=oldbroker
@test "a durable queue on a transient exchange gets a warning" {
	warning="receive-logs: warning: exchange '$q' is transient: a broker restart can drop its binding to queue '$q'$(khepri_caveat); use an exchange created with --durable"
	limits_classic || warning= # it survives a restart
	peer exchange "$q" fanout
	for option in -d --durable; do
		run -0 receive-logs -e "$q" -q "$q" --until-empty "$option"
		[ "$output" = "$warning" ]
	done
	for options in "-e $q" "-e $q.d -q $q --durable" "-e $q.d -q $q" "-e amq.fanout -q $q"; do
		# shellcheck disable=SC2086 # words
		run -0 receive-logs $options --until-empty
		[ -z "$output" ]
	done
}

@test "receiving works where a passive declare needs the configure permission" {
	need_control ctl
	add_guest "rmq-test-$q"
	exchange declare "$q" fanout
	seq 3 | send -q "$q" -l
	spawn proxy /usr/bin/python3 "$tests/faults/no_passive.py"
	await 5 test -s proxy.out
	url=amqp://rmq-test-$q:secret@127.0.0.1:$(cat proxy.out)/${AMQP_URL##*/}
	run -77 queue stat -u "$url" "$q"
	run -0 --separate-stderr receive -u "$url" -q "$q" --peek -p 2 --declare=none
	[ "$output" = $'1\n2' ]
	[ "$stderr" = "receive: queue '$q' may have more messages; raise --prefetch to examine more" ]
	run -0 receive-logs -u "$url" -e "$q" -q "$q" -c 1
	[ "$output" = 1 ]
	run -0 receive -u "$url" -q "$q" --until-empty
	[ "$output" = $'2\n3' ]
	run -67 receive -u "$url" -q "$q.missing"
	delete_guest "rmq-test-$q"
}
