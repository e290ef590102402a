# shellcheck shell=bash disable=SC2154 # broker.bash and spawn assign them
# SPDX-License-Identifier: MIT
# Queues that exist but cannot answer: a quorum queue without a leader, and a classic queue that is stopped.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	need_control ctl vhosts
	cd "$BATS_TEST_TMPDIR" || return
	q=q$BATS_TEST_NUMBER
}

teardown() {
	end_spawned
	delete_guest rmq-test-counter 2>/dev/null || true
}

# Each line of the input is a NAME and a COMMAND. All must end with this status, give the reason, and print nothing.
all_fail() { # STATUS REASON
	local names=() name command
	while read -r name command; do
		# shellcheck disable=SC2086
		spawn "$name" $command
		names+=("$name")
	done
	for name in "${names[@]}"; do
		expect_status "$1" "$name"
		grep -q "$2" "$name.err" || { cat "$name.err"; return 1; }
		[ ! -s "$name.out" ]
	done
}

# BREAK and MEND are Erlang expressions about the queue's only member, Id.
without_leader() { # BREAK MEND
	local id="Id = {'${VHOST}_$q', node()}"
	queue declare --queue-type=quorum "$q"
	seq 100 | send -l -q "$q"
	"$broker" ctl eval "$id, $1."
	spawn patient queue stat -W 120 "$q"
	all_fail 69 "queue '$q': it has no leader, or is too busy to answer" <<-EOF
		stat queue stat -W 3 $q
		empty queue wait -W 3 --empty $q
		full queue wait -W 3 --messages 1 $q
		delete queue delete -W 3 --if-empty $q
	EOF
	grep -q "timed out after 3 s: cannot count queue '$q': " empty.err
	"$broker" ctl eval "$id, $2."
	expect_status 0 patient
	[ "$(cat patient.out)" = "$q 100 0" ]
}

stop_classic_queues() {
	"$broker" ctl eval "V = <<\"$VHOST\">>, rabbit_amqqueue_sup_sup:stop_for_vhost(V),
		{ok, Store} = application:get_env(rabbit, backing_queue_module), Store:stop(V)."
}

start_classic_queue() {
	"$broker" ctl eval "V = <<\"$VHOST\">>, {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(V, queue, <<\"$q\">>)),
		{Recovered, []} = rabbit_classic_queue:recover(V, [Q]), rabbit_amqqueue:start(Recovered)."
}

@test "a quorum queue whose leader is busy is not empty" {
	without_leader 'sys:suspend(Id)' 'sys:resume(Id)'
}

# The broker says "0 messages" at once.
@test "a quorum queue whose leader is gone is not empty" {
	without_leader 'ra:stop_server(quorum_queues, Id)' 'ra:restart_server(quorum_queues, Id)'
}

@test "healthy empty queues are empty, also with a single active consumer or without the read permission" {
	queue declare "$q.classic"
	queue declare --queue-type=quorum "$q.quorum"
	queue declare --queue-type=stream "$q.stream"
	declare_queue "$q.single" '{"x-queue-type": "quorum", "x-single-active-consumer": true}'
	add_guest rmq-test-counter '.*' '' ''
	for url in "$AMQP_URL" "$guest_url" "$AMQP_URL?channel_max=1"; do
		run -0 queue stat -u "$url" "$q".{classic,stream,quorum,stream,single}
		[ "$output" = "$(printf '%s 0 0\n' "$q".{classic,stream,quorum,stream,single})" ]
	done
	for type in classic quorum stream single; do
		spawn "$type" receive -q "$q.$type"
		[ "$type" = stream ] || queue wait --consumers 1 "$q.$type"
		queue wait --empty "$q.$type"
	done
}

# As when its node is shut down in an orderly way.
@test "a queue that is deleted under a running sender is missing, not an outage" {
	mkfifo lines
	spawn sender sh -c 'exec send -l -q "$0" <lines' "$q"
	exec 5>lines
	echo before >&5
	queue wait --messages 1 "$q"
	queue delete --force "$q"
	echo after >&5
	exec 5>&-
	expect_status 67 sender
	grep -q 'there is no such queue' sender.err
}

@test "a stopped classic queue is an outage, not a missing queue" {
	need_steady_broker
	queue declare "$q"
	queue declare --queue-type=quorum "$q.other"
	send -q "$q.other" other
	spawn consumer receive -q "$q" -c 1
	await_consumers 10 1 "$q"
	stop_classic_queues
	await_log 'its node is down or in maintenance; connecting again' consumer.err
	all_fail 69 'the queue is unavailable: its node is down or in maintenance' <<-EOF
		send send -W 3 -q $q x
		publish work-publish -W 3 -q $q x
		receive receive -W 3 -q $q
		peek receive -W 3 --peek -q $q
		worker worker -W 3 -q $q -- true
		to move -W 3 $q.other $q
		from move -W 3 $q $q.other
		call rpc-call -W 3 -q $q x
		stat queue stat -W 3 $q
		ready queue wait -W 3 --ready $q
		declare queue declare -W 3 $q
		purge queue purge -W 3 $q
		delete queue delete -W 3 --if-empty $q
	EOF
	start_classic_queue
	send -q "$q" back
	expect_status 0 consumer
	[ "$(cat consumer.out)" = back ]
}

# The proxy withholds the second refusal, so a request is outstanding at the time limit.
@test "a purge waits for a stopped queue, and is not in doubt if the time ends first" {
	need_steady_broker
	fill "$q" 3
	add_guest rmq-test-counter '' '' '.*'
	stop_classic_queues
	spawn owner queue purge -W 120 "$q"
	spawn reader queue purge -W 120 -u "$guest_url" "$q"
	spawn_proxy --silence 20.40@2
	run -69 queue purge -W 5 -u "$through$vhost" "$q"
	[[ $output == "queue purge: cannot purge queue '$q': the queue is unavailable: "* ]]
	start_classic_queue
	expect_status 0 owner
	expect_status 0 reader
	[ "$(sort owner.out reader.out)" = $'0\n3' ]
}
