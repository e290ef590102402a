# SPDX-License-Identifier: MIT
# The promises of docs/guarantees.md, beginning with each clause of its table. syncs.bats has those about the disk.
# bats file_tags=core

# shellcheck disable=SC2086 # $sender and $receiver are several words

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=guarantee$BATS_TEST_NUMBER
	declare_queue "$q"
}

teardown() { end_spawned; }

full='{"x-max-length": 0, "x-overflow": "reject-publish"}'
confirm=60.80

# Take these bodies from a queue, in this order, and find no other.
drains_to() { # QUEUE [BODY...]
	await_consumers 60 0 "$1"
	await_depth 60 $(($# - 1)) "$1"
	publish_pika '' "$1" end
	diff <(printf '%s\n' "${@:2}" end) <(get_pika "$1" $#)
}

# Through $lossy, the broker gets a request, but this answer never arrives. After cut_connection, $lossy leads nowhere,
# and $failover directly to the broker.
withhold() { # CLASS.METHOD
	rm -f proxy.out
	spawn_proxy --silence "$1"
	lossy=$through$vhost failover=$through$past$vhost
}

cut_connection() { kill -KILL "$proxy_pid"; }

crash() {
	kill -KILL "$it_pid"
	expect_status 137 it
}

# Declare the exchange $q, which routes to the queue.
bind_exchange() { # QUEUE
	peer exchange "$q" fanout '{"durable": true}'
	peer bind "$1" "$q" ''
}

# The commands that send to a queue, or print from it, as words in $senders and $receivers.
programs_for() { # QUEUE
	bind_exchange "$1"
	senders=("send -q $1" "work-publish -q $1" "emit-log --durable -e $q")
	receivers=("receive -q $1" "receive-logs --durable -e $q -q $1")
}

spool_message() { # ARG...
	send -u amqp://127.0.0.1:1 --connect-timeout 1ms --spool spool "$@"
}

spooled() { find spool/new -type f | wc -l; }
fails() { ! "$@" 2>/dev/null; }

# Senders

@test "senders: status 0 leaves a persistent message in the queue" {
	programs_for "$q"
	for sender in "${senders[@]}"; do
		run -0 $sender a
		run -0 peer get-json "$q"
		[[ $output == *'"body": "a"'*'"delivery_mode": 2'* ]]
	done
}

@test "senders: a message without a confirm is status 75" {
	programs_for "$q"
	for sender in "${senders[@]}"; do
		withhold "$confirm"
		spawn it $sender -u "$lossy" --retry-time 0 a
		[ "$(get_pika "$q")" = a ]
		cut_connection
		expect_status 75 it
	done
}

@test "senders: one refused message among confirmed ones is status 75" {
	declare_queue "$q.short" '{"x-max-length": 2, "x-overflow": "reject-publish"}'
	programs_for "$q.short"
	seq 3 >lines
	for sender in "${senders[@]}"; do
		run -75 $sender --retry-time 0 -l -f lines
		[ "$(get_pika "$q.short" 2)" = $'1\n2' ]
	done
}

@test "senders: an unroutable message is status 67, for emit-log with --require-route" {
	run -67 send -e amq.direct -r "$q" a
	run -67 emit-log --type direct -e amq.direct --require-route "$q" a
	run -0 --separate-stderr emit-log --type direct -e amq.direct "$q" a
	[[ $stderr == *warning:* ]]
}

@test "senders: unconfirmed messages are republished after a reconnect" {
	programs_for "$q"
	seq 2 >lines
	for sender in "${senders[@]}"; do
		withhold "$confirm"
		spawn it $sender -u "$failover" -l -f lines
		[ "$(get_pika "$q" 2)" = $'1\n2' ]
		cut_connection
		expect_status 0 it
		[ "$(get_pika "$q" 2)" = $'1\n2' ]
	done
}

@test "senders: without a broker, --spool is status 0, and flush delivers in order" {
	programs_for "$q"
	for sender in "${senders[@]}"; do
		run -0 $sender -u amqp://127.0.0.1:1 --connect-timeout 1ms --spool spool "${sender%% *}"
	done
	run -0 spool flush spool
	[ "$(spooled)" -eq 0 ]
	drains_to "$q" send work-publish emit-log
}

# Receivers

@test "receivers: a message written to a file, a pipe or a device is acknowledged" {
	programs_for "$q"
	for receiver in "${receivers[@]}"; do
		seq 3 | send -l -q "$q"
		$receiver -c 1 >file
		[ "$(<file)" = 1 ]
		run -0 --separate-stderr $receiver -c 1
		[ "$output" = 2 ]
		$receiver -c 1 >/dev/null
	done
	drains_to "$q"
}

@test "receivers: a message that cannot be written stays, with status 74" {
	programs_for "$q"
	send -q "$q" a
	for receiver in "${receivers[@]}"; do
		run -74 sh -c "$receiver -c 1 >/dev/full"
		await_depth 60 1 "$q"
	done
	drains_to "$q" a
}

@test "receivers: of the messages in a pipe, only those that were read are acknowledged" {
	programs_for "$q"
	mkfifo pipe
	for receiver in "${receivers[@]}"; do
		seq 2 | send -l -q "$q"
		spawn it env --default-signal=PIPE sh -c "exec $receiver >pipe"
		/usr/bin/python3 -c 'import fcntl, os, struct, termios, time
end = time.monotonic() + 60
while struct.unpack("i", fcntl.ioctl(0, termios.FIONREAD, bytes(4)))[0] < 4:
    assert time.monotonic() < end
    time.sleep(0.01)
assert os.read(0, 2) == b"1\n"' <pipe
		expect_status 141 it
		drains_to "$q" 2
	done
}

# Workers

@test "worker: a successful job is acknowledged" {
	send -q "$q" a
	run -0 worker -q "$q" -c 1 -- tee body
	[ "$(<body)" = a ]
	drains_to "$q"
}

@test "worker: a job that fails, is killed or times out is not acknowledged" {
	for job in false 'kill -KILL $$' 'exec sleep 600'; do
		limit=600
		[[ $job != *sleep* ]] || limit=10ms
		send -q "$q" a
		run -1 worker -q "$q" -c 1 --job-timeout "$limit" -- sh -c "$job"
		drains_to "$q" a
	done
}

@test "worker: running and prefetched jobs survive a crash" {
	seq 4 | send -l -q "$q"
	spawn it worker -q "$q" -p 3 -- sh -c 'echo >began; exec sleep 60'
	await 60 test -s began
	await_depth 60 1 "$q"
	crash
	drains_to "$q" 1 2 3 4
}

@test "worker: the ack of a later job does not cover one that still runs" {
	seq 3 | send -l -q "$q"
	spawn it worker -q "$q" -P 2 -p 2 -- sh -c 'grep -q 2 || exec sleep 60'
	await_depth 60 0 "$q" # only an ack makes room for the third
	crash
	drains_to "$q" 1 3
}

# This idles for the ten seconds in which the copy is retried. It is in the default tier, as nothing quicker gets there.
@test "worker: a failed job whose copy is refused stays" {
	declare_queue "$q.dead" "$full"
	send -q "$q" a
	spawn it worker -q "$q" --attempts 1 -- false
	await_log 'dead-letter queue rejects messages' it.err
	crash
	drains_to "$q" a
}

@test "worker: a failed job is acknowledged only after its copy is confirmed" {
	declare_queue "$q.dead"
	send -q "$q" a
	withhold "$confirm"
	spawn it worker -u "$lossy" -q "$q" --attempts 1 -- false
	[ "$(get_pika "$q.dead")" = a ]
	crash
	await_depth 60 1 "$q"
	run -1 worker -q "$q" --attempts 1 -c 1 -- false
	drains_to "$q.dead" a
	drains_to "$q"
}

@test "worker: a request is acknowledged only after its reply is confirmed" {
	declare_queue "$q.replies"
	send -q "$q" --reply-to "$q.replies" a
	withhold "$confirm"
	spawn it worker -u "$lossy" -q "$q" --reply -- tr a b
	[ "$(get_pika "$q.replies")" = b ]
	crash
	await_depth 60 1 "$q"
	run -0 worker -q "$q" --reply -c 1 -- tr a c
	drains_to "$q.replies" c
	drains_to "$q"
}

# move and spool

@test "move: the original is removed only after the copy is confirmed" {
	declare_queue "$q.target"
	send -q "$q" a
	withhold "$confirm"
	spawn it move --target-url "$lossy" --retry-time 0 "$q" "$q.target"
	[ "$(get_pika "$q.target")" = a ]
	cut_connection
	expect_status 75 it
	await_depth 60 1 "$q"
	run -0 move "$q" "$q.target"
	drains_to "$q.target" a
	drains_to "$q"
}

@test "move: the original of a refused or unroutable copy stays" {
	declare_queue "$q.full" "$full"
	send -q "$q" a
	run -75 move --retry-time 0 "$q" "$q.full"
	await_depth 60 1 "$q"
	run -67 move -e amq.direct -r "$q" "$q"
	drains_to "$q" a
}

@test "spool: a message is removed only after it is confirmed" {
	spool_message -q "$q" a
	withhold "$confirm"
	spawn it spool flush -u "$lossy" --retry-time 0 spool
	[ "$(get_pika "$q")" = a ]
	cut_connection
	expect_status 75 it
	run -0 spool flush spool
	[ "$(spooled)" -eq 0 ]
	drains_to "$q" a
}

@test "spool: a refused message stays, and with --retry-time 0 reaches other queues only once" {
	declare_queue "$q.full" "$full"
	bind_exchange "$q.full"
	bind_exchange "$q"
	spool_message -e "$q" -r key a
	run -75 spool flush --retry-time 0 spool
	[ "$(spooled)" -eq 1 ]
	drains_to "$q" a
}

# Requests that are sent at most once. Each case undoes the effect, and a broker is there for a second attempt.

@test "rpc-call: a request is not repeated, confirmed or not, and a lost reply is status 75" {
	for answer in "$confirm" 60.60; do
		withhold "$answer"
		spawn it rpc-call -u "$failover" -q "$q" a
		[ "$(get_pika "$q")" = a ]
		cut_connection
		expect_status 75 it
		grep 'the request may have run' it.err
		drains_to "$q"
	done
}

@test "queue purge: an unanswered request is not repeated, and is status 75" {
	send -q "$q" old
	withhold 50.31
	spawn it queue purge -u "$failover" "$q"
	await_depth 60 0 "$q"
	send -q "$q" new
	cut_connection
	expect_status 75 it
	drains_to "$q" new
}

@test "queue delete: an unanswered request is not repeated, and is status 75" {
	withhold 50.41
	spawn it queue delete --force -u "$failover" "$q"
	await 60 fails depth "$q"
	send -q "$q" new
	cut_connection
	expect_status 75 it
	drains_to "$q" new
}

# The request cuts the route from the exchange $q over $q.inner to the queue.
unroutes_once() { # ANSWER PROGRAM COMMAND ARG...
	route
	withhold "$1"
	spawn it "$2" "$3" -u "$failover" "${@:4}"
	await 60 fails publish_pika "$q" key old
	route
	cut_connection
	expect_status 75 it
	publish_pika "$q" key new
}

route() {
	peer exchange "$q" direct
	peer exchange "$q.inner" direct
	peer bind "$q" "$q.inner" key
	exchange bind "$q.inner" "$q" key
}

@test "queue unbind: an unanswered request is not repeated, and is status 75" {
	unroutes_once 50.51 queue unbind "$q" "$q.inner" key
}

@test "exchange unbind: an unanswered request is not repeated, and is status 75" {
	unroutes_once 40.51 exchange unbind "$q.inner" "$q" key
}

@test "exchange delete: an unanswered request is not repeated, and is status 75" {
	unroutes_once 40.21 exchange delete "$q.inner"
}

# Losses that are announced

@test "--follow warns of a log that was truncated between runs, and continues" {
	echo sent >log
	send -q "$q" -l -f log --follow=once --checkpoint state
	echo lost >>log
	echo new >log
	run -1 send -q "$q" -l -f log --follow=once --checkpoint state
	[[ ${lines[0]} == *"warning: 'log' was truncated"*'any lines after byte 5 cannot be recovered' ]]
	send -q "$q" -l -f log --follow=once --checkpoint state
	drains_to "$q" sent new
}

# Retention runs in the background when a segment is full.
overflows() { # STREAM
	printf %05000d 0 | send -q "$1" -
	send -q "$1" 0 # keeps the stream from becoming empty
	[[ $(receive -q "$1" --offset first -c 1 -W 60) == 0* ]]
}

@test "--checkpoint warns of messages that a stream's retention removed between runs" {
	declare_queue "$q.stream" '{"x-queue-type": "stream", "x-max-length-bytes": 10000, "x-stream-max-segment-size-bytes": 5000}'
	seq 2 | send -l -q "$q.stream"
	receive -q "$q.stream" --checkpoint state -c 1 -W 60
	await 60 overflows "$q.stream"
	run -0 receive -q "$q.stream" --checkpoint state -c 1 -W 60
	[[ $output == *'its retention has removed any unread messages from offset 1 up to there'* ]]
}
