# SPDX-License-Identifier: MIT
# How many messages a worker has in hand, and queues that are none.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=prefetch_$BATS_TEST_NUMBER
	drop "$queue"
}

teardown() { end_spawned; }

has_lines() { # N FILE
	[ -e "$2" ] && [ "$(wc -l <"$2")" -eq "$1" ]
}

# With one job. The failing ones rest for a second at least, so without room for others none would be done before.
@test "messages that rest do not block the others" {
	declare_queue "$queue"
	{ yes bad | head -n 3 && seq 100; } | send -q "$queue" -l
	# shellcheck disable=SC2016 # the command's own shell
	spawn worker worker -q "$queue" sh -c 'read -r x; [ "$x" != bad ] && echo "$x" >>done'
	await 20 has_lines 100 "done"
	await_consumers 10 1 "$queue"
	kill -TERM "$worker_pid"
	expect_status 0 worker
	await_depth 5 3 "$queue"
}

# The first message rests for longer than the test runs, and the second needs a new subscription.
work_beside_resting() { # TYPE
	local -a options=(-q "$queue" --delays 10m --hold 10m)
	queue declare --queue-type="$1" "$queue"
	worker "${options[@]}" --setup
	send -q "$queue" bad
	# shellcheck disable=SC2016
	spawn worker worker "${options[@]}" sh -c 'read -r x; echo "$x" >>ran; [ "$x" != bad ]'
	await 20 has_lines 1 ran
	await_consumers 10 1 "$queue"
	send -q "$queue" good
	await_log good ran
	[ "$(cat ran)" = $'bad\ngood' ]
}

lists_one_consumer() {
	[ "$("$broker" ctl list_consumers -p "${VHOST:-/}" queue_name | grep -cx "$queue")" -eq 1 ]
}

@test "a worker is one consumer while a message rests, and takes the next that arrives" {
	work_beside_resting classic
	await_consumers 10 1 "$queue"
}

# Its consumer count also includes a cancelled subscription, until that one's deliveries are settled.
@test "a quorum queue lists one consumer while a message rests" {
	need_control ctl
	work_beside_resting quorum
	await 10 lists_one_consumer
}

@test "a single active consumer keeps its place when it would like a larger prefetch" {
	local name
	queue declare --queue-type=quorum --single-active-consumer "$queue"
	for name in first second; do
		# shellcheck disable=SC2016
		spawn $name worker -q "$queue" sh -c 'cat >>"$0"; echo >>"$0"' $name
		[ $name = second ] || await_consumers 10 1 "$queue"
	done
	seq 300 | send -q "$queue" -l
	await 60 has_lines 300 first
	seq 300 | cmp - first
}

@test "with one job, ten different messages that failed are seen" {
	declare_queue "$queue"
	seq 12 | send -q "$queue" -l
	spawn worker worker -q "$queue" false
	await_log '10 different messages failed in a row' worker.err 20
	kill -TERM "$worker_pid"
	expect_status 0 worker
	await_depth 5 12 "$queue"
}

@test "--prefetch fixes how many are in hand" {
	declare_queue "$queue"
	seq 12 | send -q "$queue" -l
	spawn worker worker -q "$queue" -p 1 false
	await_log 'goes back' worker.err
	await_depth 5 11 "$queue"
	kill -TERM "$worker_pid"
	expect_status 0 worker
}

@test "what was taken ahead goes back when a job is long" {
	declare_queue "$queue"
	{ yes short | head -n 200 && echo long && yes later | head -n 50; } | send -q "$queue" -l
	# shellcheck disable=SC2016
	spawn worker worker -q "$queue" sh -c 'read -r x; echo "$x" >>done; [ "$x" != long ] || exec sleep 60'
	await 60 grep -qs long "done"
	# A later one may come before it, and where it came by an added consumer, the first one has one in hand.
	strictly await 20 eval '[ $(($(depth "$queue") + $(wc -l <done))) -ge 250 ]'
}

# After short ones, which are what something is taken ahead for.
short_ones_and_a_long_one() { # OPTION...
	declare_queue "$queue"
	{ yes short | head -n 1000 && echo long; } | send -q "$queue" -l
	# shellcheck disable=SC2016
	spawn worker worker -q "$queue" "$@" sh -c 'read -r x; [ "$x" != long ] || { : >begun; exec sleep 60; }'
	await 60 test -e begun
}

@test "--prefetch: a worker sleeps beside a long command" {
	short_ones_and_a_long_one -p 10
	sleeps "$worker_pid"
}

@test "a worker sleeps beside a long command, however many queues it has" {
	local q
	for q in "$queue-a" "$queue-b" "$queue-c"; do
		declare_queue "$q"
		{ yes short | head -n 300 && echo long && yes later | head -n 20; } | send -q "$q" -l
	done
	# shellcheck disable=SC2016
	spawn worker worker -q "$queue-a" -q "$queue-b" -q "$queue-c" \
		sh -c 'read -r x; [ "$x" != long ] || { : >begun; exec sleep 60; }'
	await 60 test -e begun
	sleep 2 # in the first one it gives back what was on its way
	sleeps "$worker_pid"
}

@test "a message that fails keeps its attempts beside long commands" {
	worker --setup -q "$queue"
	{ yes bad | head -n 3 && yes long | head -n 4; } | send -q "$queue" -l
	# shellcheck disable=SC2016
	spawn worker worker -q "$queue" --attempts 2 sh -c 'read -r x
		echo "$x $AMQP_ATTEMPT" >>log; [ "$x" = bad ] && exit 1; exec sleep 2'
	await_depth 30 3 "$queue.dead"
	[ "$(grep -c 'bad 1' log)" -eq 3 ]
	[ "$(grep -c 'bad 2' log)" -eq 3 ]
}

@test "a worker sleeps beside a long command, though messages rest that failed before" {
	declare_queue "$queue"
	{
		for _ in $(seq 20); do echo bad; yes short | head -n 10; done
		echo long
		yes later | head -n 200
	} | send -q "$queue" -l
	# shellcheck disable=SC2016
	spawn worker worker -q "$queue" sh -c 'read -r x
		[ "$x" != bad ] || exit 1; [ "$x" != long ] || { : >begun; exec sleep 60; }'
	await 60 test -e begun
	sleep 2
	sleeps "$worker_pid"
}

@test "failed messages do not wait behind a long command while others are idle" {
	worker --setup -q "$queue"
	{ yes bad | head -n 9 && echo long; } | send -q "$queue" -l
	# shellcheck disable=SC2016
	spawn one worker -q "$queue" sh -c 'read -r x; [ "$x" != bad ] || exit 1; : >begun; exec sleep 60'
	await 60 test -e begun
	# shellcheck disable=SC2016
	spawn two worker -q "$queue" sh -c 'read -r x; echo "$x $AMQP_ATTEMPT" >>log'
	strictly await 30 eval '[ "$(grep -csE "bad [2-9]" log)" -ge 8 ]'
}

@test "a worker that is to end sleeps until its last command has ended" {
	short_ones_and_a_long_one
	kill -TERM "$worker_pid"
	sleep 0.1
	sleeps "$worker_pid"
}

@test "a count takes ahead, runs as many as it says, and leaves the rest" {
	declare_queue "$queue"
	seq 500 | send -q "$queue" -l
	# shellcheck disable=SC2016
	run -0 worker -q "$queue" -c 400 sh -c 'read -r x; echo "$x" >>done'
	[ "$(sort -nu "done" | wc -l)" -eq 400 ]
	await_depth 5 100 "$queue"
	run -0 worker -q "$queue" -c 100 true
	await_depth 5 0 "$queue"
}

@test "a count is reached though what was taken ahead went back for a long job" {
	declare_queue "$queue"
	{ yes short | head -n 200 && echo long && yes later | head -n 50; } | send -q "$queue" -l
	mkfifo hold
	# shellcheck disable=SC2016
	spawn worker worker -q "$queue" -c 251 sh -c 'read -r x; echo "$x" >>done; [ "$x" != long ] || cat hold'
	await 60 grep -qs long "done"
	await 20 eval '[ $(($(depth "$queue") + $(wc -l <done))) -ge 250 ]'
	: >hold
	expect_status 0 worker
	has_lines 251 "done"
	await_depth 5 0 "$queue"
}

@test "a stream is 78, with a word about receive" {
	declare_queue "$queue" '{"x-queue-type": "stream"}'
	seq 20 | send -q "$queue" -l
	run -78 timeout 60 worker -q "$queue" true
	[[ $output == *" (it is a stream, which cannot requeue or remove messages; read it with receive --offset=first)"* ]]
	await_depth 20 20 "$queue"
	run -78 timeout 60 worker -q "$queue" --until-empty --declare=passive true
	[[ $output == *"(it is a stream, which receive --offset=first reads; "* ]]
}

@test "--setup, too, finds a stream: 78" {
	declare_queue "$queue" '{"x-queue-type": "stream"}'
	run -78 worker -q "$queue" --setup
	[[ $output == *" (it is a stream, which cannot requeue or remove messages; read it with receive --offset=first)"* ]]
}

@test "behind a nearby proxy, a worker prefetches for the broker's distance" {
	need_control ctl vhosts
	seq 2000 | work-publish -q "$queue" -l
	spawn_proxy --delay 0.05
	spawn w worker -u "$through$vhost" -q "$queue" sleep 0.03
	await 60 eval '"$broker" ctl list_consumers -p "$VHOST" queue_name prefetch_count | grep -qE "^$queue\s([3-9]|..)"'
}
