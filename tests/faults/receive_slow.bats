# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# receive whose reader stops for longer than the broker waits for acknowledgements, and whose disk is
# full. The broker must be one's own.
# bats file_tags=slow

# Assigned in broker.bash and by spawn.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() {
	end_spawned
	be_patient
}

# A hundred messages of 10 kB: more than a pipe and a buffer hold.
send_many() { # QUEUE
	local i
	for i in {100..199}; do printf '%s-%0*d\n' "$i" 10000 0; done >many
	send -q "$1" -l <many
}

# Brokers before 4.3 close the channel, which stays so until the client agrees; later ones end the consumer
# of a quorum queue.
gives_up_on() { # QUEUE
	if limits_classic; then
		"$broker" ctl eval "[sys:get_state(C) || C <- rabbit_channel:list()]." | grep -q '{conf,closing,'
	else
		holds 1 "$1"
	fi
}

stop_reading() { # TYPE
	local q=$1
	need_control ctl
	be_impatient 1000 500
	declare_queue "$q" "{\"x-queue-type\": \"$q\"}"
	send_many "$q"
	mkfifo fifo
	exec 7<>fifo
	spawn stuck bash -c 'exec receive "$@" >fifo' receive -q "$q" -p 500 --heartbeat 1
	await_depth 10 0 "$q"
	await 20 gives_up_on "$q"
	be_patient
	exec 8<fifo 7>&-
	cat <&8 >got 3>&- &
	# The news comes behind all hundred messages. Who is stopped before it has subscribed again ends with 75.
	await_log '^receive: the broker requeued the unacknowledged messages.*: .*; subscribed again$' stuck.err
	await 60 eval '[ "$(sort -u got | wc -l)" -ge 100 ]'
	kill -TERM "$stuck_pid"
	expect_status 0 stuck
	wait $!
	receive -q "$q" --until-empty >>got
	sort -u got | cmp - many
	echo "# $q: $(($(wc -l <got) - 100)) twice; $(tr '\n' '|' <stuck.err)" >&3
}

# bats test_tags=harm,oldbroker
@test "a reader that stops past the consumer timeout: classic queue" {
	limits_classic || skip "these brokers do not limit it"
	stop_reading classic
}

# bats test_tags=harm,oldbroker
@test "a reader that stops past the consumer timeout: quorum queue" { stop_reading quorum; }

# The first prefetch takes this reader more than twice the timeout.
# bats test_tags=harm,oldbroker
@test "a reader that is too slow for the first prefetch still empties the queue" {
	need_control ctl
	be_impatient 1000 250
	queue declare --queue-type=quorum slowly
	seq 100 | send -q slowly -l
	spawn slow bash -o pipefail -c 'receive -q slowly --until-empty | while read -r n; do echo "$n"; sleep 0.04; done'
	await_log 'subscribed again$' slow.err
	expect_status 0 slow 120
	sort -nu slow.out | cmp - <(seq 100)
	[ "$(wc -l <slow.out)" -le 250 ]
}

# Deliveries time out a moment apart, so the broker's close for the later ones often crosses that of the reader.
# bats test_tags=harm
@test "slow readers survive a close of the broker that crosses their own" {
	can_delay || skip 'earlier versions do not cancel a consumer that times out'
	local i
	be_impatient 1000 250
	for i in {1..16}; do
		queue declare --queue-type=quorum "crossing$i"
		seq 100 | send -q "crossing$i" -l
	done
	for i in {1..16}; do
		spawn "slow$i" bash -o pipefail -c \
			'receive -q "$0" --until-empty | while read -r n; do echo "$n"; sleep 0.04; done' "crossing$i"
	done
	for i in {1..16}; do
		expect_status 0 "slow$i" 120
		grep -q 'subscribed again$' "slow$i.err"
		sort -nu "slow$i.out" | cmp - <(seq 100)
	done
}

# bats test_tags=oldbroker
@test "a full disk is 74, the file holds whole messages, and all the others are in the queue" {
	need_mounts
	local fill
	for fill in '' '--no-sync' '-p 7'; do
		send_many slow_full
		# shellcheck disable=SC2086
		run -74 on_small_disk size=300k 'receive -q slow_full "$@" >disk/file; status=$?
			cp disk/file kept; exit "$status"' $fill
		[ "$output" = 'receive: cannot write standard output: No space left on device' ]
		[ "$(wc -l <kept)" -gt 10 ]
		await_depth 5 $((100 - $(wc -l <kept))) slow_full
		receive -q slow_full --until-empty >>kept
		cmp kept many
	done
}

# bats test_tags=harm,oldbroker
@test "the broker's default prefetch does not make the type probe subscribe to a stream" {
	need_control ctl
	queue declare --queue-type=stream events
	"$broker" ctl eval 'application:set_env(rabbit, default_consumer_prefetch, {false, 10}).'
	run receive -q events --until-empty
	"$broker" ctl eval 'application:set_env(rabbit, default_consumer_prefetch, {false, 0}).'
	[ "$status" -eq 0 ]
	[[ $output != *connect* ]]
}
