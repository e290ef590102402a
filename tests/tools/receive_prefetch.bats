# SPDX-License-Identifier: MIT
# How many messages a receiver has in hand.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	seq -f '%0100.0f' 20000 >"$BATS_FILE_TMPDIR/wanted"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=intake_$BATS_TEST_NUMBER
	wanted=$BATS_FILE_TMPDIR/wanted
	drop "$q"
}

teardown() { end_spawned; }

send_wanted() { # OPTION...
	queue declare "$@" "$q"
	send -q "$q" -l <"$wanted"
}

# What the consumers of the queue may have in hand, all together.
prefetch() {
	"$broker" ctl -q list_consumers -p "${VHOST:-/}" queue_name prefetch_count |
		awk -v q="$q" '$1 == q { sum += $2 } END { print sum + 0 }'
}

has_prefetch() { [ "$(prefetch)" -eq "$1" ]; } # N

has_lines() { # N FILE
	[ "$(wc -l 2>/dev/null <"$2")" -ge "$1" ]
}

# A receiver that stands still after the first messages, so that its consumers stay as they are.
stop_after() { # N FILE
	await 60 has_lines "$@"
	kill -STOP "$recv_pid"
}

redelivered() { grep -c '"redelivered": *true' "$1" || true; }

@test "prefetch grows with what is taken, and the order stays" {
	need_control ctl
	send_wanted
	spawn recv receive -q "$q" --no-sync
	stop_after 8000 recv.out
	[ "$(prefetch)" -ge 256 ]
	kill -CONT "$recv_pid"
	await 60 has_lines 20000 recv.out
	await_consumers 10 1 "$q"
	kill -TERM "$recv_pid"
	expect_status 0 recv
	cmp recv.out "$wanted"
}

@test "the same of a quorum queue" {
	send_wanted --queue-type=quorum
	receive -q "$q" --until-empty --no-sync >got
	cmp got "$wanted"
}

@test "when the reader falls behind it is small again" {
	need_control ctl
	send_wanted
	mkfifo fifo
	spawn recv bash -c 'exec receive -q "$1" >fifo' receive "$q"
	exec 7<fifo
	head -n 8000 <&7 >got
	await 20 has_prefetch 64
	cat <&7 >>got &
	await_depth 60 0 "$q"
	kill -TERM "$recv_pid"
	expect_status 0 recv
	exec 7<&-
}

@test "--prefetch fixes it" {
	need_control ctl
	send_wanted
	spawn recv receive -q "$q" --no-sync -p 100
	stop_after 8000 recv.out
	[ "$(prefetch)" -eq 100 ]
}

@test "it does not grow while the reader is slow" {
	need_control ctl
	send_wanted
	mkfifo fifo
	spawn recv bash -c 'exec receive -q "$1" >fifo' receive "$q"
	exec 7<fifo
	for _ in {1..30}; do
		read -r _ <&7
		sleep 0.02
	done
	[ "$(prefetch)" -eq 64 ]
	exec 7<&-
}

# bats test_tags=timing
@test "who has little time and a slow reader gives little back" {
	send_wanted
	for _ in 1 2 3; do
		receive -q "$q" -W 0.3 | { sleep 0.5 && cat; } >>got
	done
	receive -q "$q" --until-empty -J >rest
	[ "$(redelivered rest)" -le 192 ]
	[ $(($(wc -l <got) + $(wc -l <rest))) -eq 20000 ]
}

@test "a count takes no more, and little comes back" {
	send_wanted
	receive -q "$q" -c 12000 --no-sync >got
	head -n 12000 "$wanted" | cmp - got
	[ "$(depth "$q")" -eq 8000 ]
	receive -q "$q" --until-empty -J >rest
	[ "$(redelivered rest)" -le 4096 ]
}

@test "a single active consumer stays alone" {
	need_control ctl
	send_wanted --single-active-consumer
	spawn recv receive -q "$q" --no-sync
	stop_after 8000 recv.out
	[ "$(prefetch)" -eq 64 ]
	kill -CONT "$recv_pid"
	await 60 has_lines 20000 recv.out
	cmp recv.out "$wanted"
}

@test "a single active consumer sleeps while its reader is slow" {
	send_wanted --single-active-consumer
	mkfifo reader
	spawn recv sh -c 'exec receive -q "$1" >reader' sh "$q"
	exec 7<reader
	head -c 30000 <&7 >/dev/null
	for _ in 1 2 3; do sleeps "$recv_pid"; done
	exec 7<&-
}

# RabbitMQ 4.0 reads each message of a large chunk from its file separately, so a busy broker delivers only a few
# hundred a second. The time limit therefore applies to each step.
@test "a stream gives each message once" {
	queue declare --queue-type=stream "$q"
	send -q "$q" -l <"$wanted"
	spawn recv receive -q "$q" --offset=0 --no-sync
	for count in {2000..20000..2000}; do await 60 has_lines "$count" recv.out; done
	cmp recv.out "$wanted"
}

# bats test_tags=timing
@test "a count leaves nothing redelivered" {
	seq 500 | send -q "$q" -l
	for count in 10 64 70 100; do
		receive -q "$q" -c "$count" -J >>got
	done
	receive -q "$q" --until-empty -J >>got
	[ "$(wc -l <got)" -eq 500 ]
	[ "$(redelivered got)" -eq 0 ]
}

@test "copies of a stream's messages in a quorum queue keep their order" {
	queue declare --queue-type=quorum "$q"
	seq 1500 | send -q "$q" -l -H x-stream-offset:int=7
	receive -q "$q" --until-empty --no-sync >got
	seq 1500 | cmp - got
}

@test "a stream without --offset is read without a gap or a repeat" {
	queue declare --queue-type=stream "$q"
	seq -f old%g 10 | send -q "$q" -l
	await_depth 60 10 "$q"
	spawn recv receive -q "$q" --no-sync --chat=always
	await_log Waiting recv.out
	seq 500 | send -q "$q" -l
	await_log 'Received 500$' recv.out
	sed -n 's/.*Received //p' recv.out | cmp - <(seq 500)
}

# bats test_tags=harm,oldbroker
@test "a short run needs only one consumer on its channel" {
	need_control ctl
	peer version | grep -qE '^(3\.13|[4-9])\.' || skip "consumer_max_per_channel needs RabbitMQ 3.13"
	seq 50 | send -q "$q" -l
	"$broker" ctl eval 'application:set_env(rabbit, consumer_max_per_channel, 1).'
	run receive -q "$q" -c 20 -W 60
	"$broker" ctl eval 'application:set_env(rabbit, consumer_max_per_channel, infinity).'
	[ "$status" -eq 0 ]
	[ "$output" = "$(seq 20)" ]
}
