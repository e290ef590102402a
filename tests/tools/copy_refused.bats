# SPDX-License-Identifier: MIT
# Warnings about a copy are given only when a queue has taken it.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of add_guest

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown_file() { delete_guest "rmq-test-$VHOST" 2>/dev/null || true; }

setup() {
	need_control ctl vhosts
	cd "$BATS_TEST_TMPDIR" || return
	export XDG_STATE_HOME=$PWD
	q=copy_refused_$BATS_TEST_NUMBER
	add_guest "rmq-test-$VHOST" '^$' '^$' "^$q"
	queue declare --queue-type quorum "$q"
	queue bind "$q" amq.topic "key.$q"
	seq 3 | send -l -e amq.topic -r "key.$q"
}

no_word_of_a_copy() { [[ $output != *'cannot keep routing key'* && $output != *'a copy will be lost'* && $output != *'are moved'* ]]; }

# Quick jobs raise the prefetch, so that the worker has untried messages when it stops.
@test "a read-only worker stops with redelivered messages" {
	seq 4 600 | send -l -e amq.topic -r "key.$q"
	receive -q "$q" --peek --until-empty >/dev/null
	run -0 worker -u "$guest_url" -q "$q" -- sh -c 'read -r n; echo >>ran; [ "$n" != 300 ] || kill $PPID'
	no_word_of_a_copy
	await_depth 30 $((600 - $(wc -l <ran))) "$q"
}

# bats test_tags=oldbroker
@test "a read-only peek meets messages near their delivery limit" {
	limits_classic || skip 'this broker does not count a requeue'
	for _ in 1 2; do receive -q "$q" --peek >/dev/null; done
	run receive -u "$guest_url" -q "$q" --peek --delivery-limit 4
	[[ $output == *"cannot copy message"* ]]
	no_word_of_a_copy
	await_depth 30 3 "$q"
}

@test "a move may not write to its target" {
	queue declare "$q.target"
	run -77 move -u "$guest_url" "$q" "$q.target"
	no_word_of_a_copy
	await_depth 30 3 "$q"
}
