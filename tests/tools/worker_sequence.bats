# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# One worker keeps the order when a long job makes it lower its prefetch.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=sequence_$BATS_TEST_NUMBER
}

runs_in_order() { # JOBS OPTION...
	seq "$1" | send -l -q "$q"
	# shellcheck disable=SC2016 # the command's own shell
	worker -q "$q" "${@:2}" -- sh -c 'read -r n; echo "$n"; [ "$n" != 50 ] || sleep 1' >got
	seq "$1" | diff - got
}

@test "a classic queue" {
	queue declare --queue-type classic "$q"
	runs_in_order 100 --until-empty
}

@test "a quorum queue" {
	queue declare --queue-type quorum "$q"
	runs_in_order 100 --until-empty
}

# bats test_tags=oldbroker
@test "a quorum queue without a delivery limit" {
	[[ $(peer version) != 3.* ]] || skip "this broker takes no delivery limit of -1"
	queue declare --queue-type quorum --delivery-limit -1 "$q"
	runs_in_order 100 --until-empty --delivery-limit -1
}

@test "an auto-delete queue" {
	queue declare --auto-delete "$q"
	runs_in_order 100 --until-empty
}

@test "a queue with nothing behind the prefetched messages" {
	runs_in_order 53 --until-empty
}

@test "a queue that is not declared" {
	runs_in_order 100 --declare=none -c 100
}
