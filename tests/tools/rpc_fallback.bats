# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# rpc-call -l where the broker cannot provide a quorum queue for the replies. A proxy imitates such a cluster.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

# The reply is the name of the reply queue.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=fallback_$BATS_TEST_NUMBER
	declare_queue "$q"
	spawn server rpc-server -q "$q" -- printenv AMQP_REPLY_TO
	await_consumers 10 1 "$q"
	echo a >in
}

warning='rpc-call: warning: the broker provides no quorum queue for the replies, as when half of its nodes are down; using a classic queue, which --reply-queue-type classic selects at once'
advice='; the quorum queue for the replies is unavailable, so try --reply-queue-type classic'

call_two_hosts() { rpc-call -u "$through$vhost" -u "$through$vhost" -q "$q" -l -f in "$@"; }

@test "if the broker refuses the default quorum queue, a classic one is used at once, and the checkpoint names it" {
	spawn_proxy --quorum refuse
	for option in --lines --keep-trying; do
		: >state
		SECONDS=0
		run -0 --separate-stderr call_two_hosts --connect-timeout 60 --checkpoint state --reject-file failed $option
		[[ $SECONDS -lt 50 && $stderr == "$warning"* && ${#stderr_lines[@]} -eq 1 ]]
		[ "$output" = "rmq-reply-$(jq -r .reply_queue state)" ]
	done
}

# bats test_tags=slow,timing
@test "if the broker never answers, a classic queue is used after --connect-timeout" {
	spawn_proxy --quorum ignore
	for option in --lines --keep-trying; do
		run -0 --separate-stderr call_two_hosts --connect-timeout 2 -W 60 $option
		[[ $output == rmq-reply-* && $stderr == *"$warning"* ]]
	done
}

# bats test_tags=slow,timing
@test "a broker that is slow with the quorum queue causes no fallback" {
	spawn_proxy --stall 50.10:3
	run -0 --separate-stderr call_two_hosts --connect-timeout 60 -W 60
	[ -z "$stderr" ]
}

# bats test_tags=slow,timing
@test "a quorum queue that was asked for is not replaced, and the error names the option that helps" {
	spawn_proxy --quorum refuse
	run -69 call_two_hosts --connect-timeout 1 --reply-queue-type quorum
	[[ $output == *"$advice" && ${#lines[@]} -eq 1 ]]
	run -0 call_two_hosts --reply-queue-type classic
	[[ $output == rmq-reply-* ]]
}

# bats test_tags=slow,timing
@test "a -W that ends while the subscription is unanswered names the option too" {
	spawn_proxy --silence 60.21
	run -69 call_two_hosts -W 2
	[[ $output == *"$advice" && ${#lines[@]} -eq 1 ]]
}

# bats test_tags=slow,timing
@test "a timeout names the option only if the quorum queue has stopped answering" {
	declare_queue "$q.unserved"
	run -75 rpc-call -q "$q.unserved" -l -f in --reply-queue-type quorum --idle-timeout 1
	[[ $output != *--reply-queue-type* ]]
	spawn_proxy --silence 60.31
	run -75 rpc-call -u "$through$vhost" -q "$q.unserved" -l -f in --reply-queue-type quorum --idle-timeout 1
	[[ $output == *'no reply from queue'*"$advice"* ]]
}

@test "hosts that cannot be reached cause no fallback" {
	run -69 rpc-call -u amqp://127.0.0.1:1,127.0.0.1:2 --connect-timeout 100ms -q "$q" -l -f in
	[[ $output != *quorum* ]]
}

# Only RabbitMQ 4.3 and later compare this argument in a declaration, so the broker lists it.
# bats test_tags=slow
@test "a quorum reply queue gives up a dead node's deliveries after a second" {
	need_control ctl
	declare_queue "$q.unserved"
	spawn caller rpc-call -q "$q.unserved" -l -f in --reply-queue-type quorum --checkpoint state --reject-file failed
	await_depth 10 1 "$q.unserved"
	"$broker" ctl list_queues -p "$VHOST" name arguments |
		grep "^rmq-reply-$(jq -r .reply_queue state).*x-consumer-disconnected-timeout\",1000}"
}
