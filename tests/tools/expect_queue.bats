# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# expect -q: it sees what a command sends to a queue, and leaves every message there.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=expect_queue_$BATS_TEST_NUMBER
}

contents() { receive -q "$1" --until-empty | xargs; }

listen() { # OPTION...
	rm -f e.out
	spawn e expect --chat=always --delivery-limit 20 "$@"
	await_log 'Waiting for messages' e.out
}

# bats test_tags=slow
@test "a new message matches, an old one does not, and all stay in order" {
	for type in classic quorum; do
		queue declare --queue-type $type "$q.$type"
		seq 3 | send -q "$q.$type" -l
		run -0 expect -q "$q.$type" -W 60 --delivery-limit 20 --body 5 --judge 'grep -q 5' -- \
			sh -c "seq 4 5 | send -q $q.$type -l"
		[ -z "$output" ]
		run -1 expect -q "$q.$type" -W 0.2 --delivery-limit 20 --body 1
		[ "${lines[0]}" = "expect: no new message arrived in queue '$q.$type' within 0.2 s" ]
		expect -q "$q.$type" -W 0.2 --delivery-limit 20 --none
		run -1 expect -q "$q.$type" -W 60 --delivery-limit 20 --none -r "$q.*" --tap -- send -q "$q.$type" 6
		[[ $output == *"not ok 1 - $q.$type "*'a forbidden message arrived'* ]]
		[ "$(contents "$q.$type")" = '1 2 3 4 5 6' ]
	done
}

# bats test_tags=timing
@test "an exact count includes what arrived just before the time limit" {
	queue declare "$q"
	listen -q "$q" -W 2 --exactly 2
	kill -STOP "$e_pid"
	seq 2 | send -q "$q" -l
	kill -CONT "$e_pid"
	expect_status 0 e
}

@test "a new message is told from the backlog that it overtakes" {
	queue declare --arg x-max-priority=5 "$q"
	seq 3000 | send -q "$q" -l
	run -1 expect -q "$q" -W 60 --none -- send -q "$q" --priority 5 urgent
	[ "${lines[-1]}" = '  body: urgent' ]
	await_depth 10 3001 "$q"
}

@test "no message is lost to a delivery limit, also after a signal" {
	queue declare --queue-type quorum --delivery-limit 2 "$q"
	for n in 1 2 3 4; do
		expect -q "$q" -W 60 --delivery-limit 2 -- send -q "$q" $n
		listen -q "$q" -W 60 --delivery-limit 2
		kill -TERM "$e_pid"
		expect_status 143 e
	done
	[ "$(receive -q "$q" -c 4 -W 60 | sort | xargs)" = '1 2 3 4' ]
	await_depth 10 0 "$q"
}

@test "an auto-delete queue survives" {
	declare_queue "$q" '{}' '{"auto_delete": true}'
	expect -q "$q" -W 60 -- send -q "$q" --declare=none x
	await_depth 10 1 "$q"
}

@test "another consumer causes a warning" {
	queue declare "$q"
	spawn other receive -q "$q"
	await_consumers 30 1 "$q"
	run -1 expect -q "$q" -W 0.1
	[ "${lines[0]}" = "expect: warning: queue '$q' has another consumer, which may take messages before expect sees them" ]
}

# bats test_tags=slow
@test "another consumer fails --none and --exactly, also one that the command starts" {
	for type in classic quorum; do
		queue declare "$q.$type" --queue-type $type
		run -0 expect -q "$q.$type" --none -W 0.3
		[ -z "$output" ]
		spawn "$type" receive -q "$q.$type"
		await_consumers 30 1 "$q.$type"
		run -1 expect -q "$q.$type" --none -W 0.3
		[ "${lines[1]}" = "expect: cannot tell what arrived in queue '$q.$type': stop its other consumers, or watch its exchange with -e" ]
	done
	queue declare "$q"
	spawn e expect -q "$q" --exactly 1 -W 5 -- sh -c "send -q $q x; receive -q $q --idle-timeout 1 >/dev/null"
	expect_status 1 e
	grep 'has another consumer' e.err
}

@test "a stream is watched from its end, but not counted exactly" {
	queue declare --queue-type stream "$q"
	send -q "$q" old
	expect -q "$q" -W 60 --body new -- send -q "$q" new
	run -1 expect -q "$q" -W 0.2
	run -78 expect -q "$q" --none -- touch ran
	[ "$output" = "expect: cannot count exactly in stream '$q': watch its exchange with -e" ]
}

@test "a queue that is missing or deleted passes no test" {
	run -67 expect -q "$q" --none -- touch ran
	queue declare "$q"
	listen -q "$q" -W 60 --none
	queue delete --force "$q"
	expect_status 75 e
}

# bats test_tags=slow
@test "a backlog that cannot be held passes no test" {
	seq 70000 | send -q "$q" -l --transient
	run -75 expect -q "$q" --none -- touch ran
	[ "$output" = "expect: cannot watch queue '$q': it has 65535 messages or more; purge it first" ]
	[ ! -e ran ]
}

# bats test_tags=slow
@test "a backlog that only a single active consumer gets is an error" {
	queue declare --queue-type quorum --arg x-single-active-consumer=true "$q"
	seq 5 | send -q "$q" -l
	spawn other worker -q "$q" -p 1 -- sh -c 'touch busy; exec sleep 600'
	await 30 test -e busy
	run -75 expect -q "$q" --none
	[ "${lines[-1]}" = "expect: cannot watch queue '$q': its messages were not delivered within 10 s; it may have a single active consumer, or no leader" ]
}

# bats test_tags=timing
@test "a signal that arrives together with a reply does not delay the cancel" {
	fill "$q" 6 --queue-type quorum
	for _ in 1 2 3; do
		run -143 timeout 9 "$tests/conservation/interrupt.py" term 5 expect -q "$q" --none -W 60
		await_depth 10 6 "$q"
	done
}

dead_letter() { # QUEUE BODY
	queue declare --dead-letter-exchange= --dead-letter-routing-key "$1" "$1.work"
	send -q "$1.work" "$2"
	worker -q "$1.work" -c 1 --exit-map 1=reject false || [ $? = 1 ]
}

# Another consumer takes the queue's message now, and requeues it when it is killed.
hold_message() { # QUEUE
	await_depth 30 1 "$1"
	spawn holder worker -q "$1" --prefetch 1 sleep 600
	await_depth 30 0 "$1"
}

@test "a message that is rejected during the test counts in its dead-letter queue" {
	queue declare "$q"
	listen -q "$q" -W 60 --body bad
	dead_letter "$q" bad
	expect_status 0 e
}

# bats test_tags=timing
@test "a redelivered dead letter counts only if it died during the test" {
	queue declare "$q"
	dead_letter "$q" old
	hold_message "$q"
	died=$(date +%s)
	await 5 eval '[ "$(date +%s)" -gt "$died" ]'
	listen -q "$q" -W 3 --body old
	kill -KILL "$holder_pid"
	expect_status 1 e
	grep "no new message arrived in queue '$q' within 3 s (ignored 1 redelivered message" e.err
	grep "that may be older than the test; for a new dead letter, check that the broker's clock is not behind ours)" e.err

	queue purge "$q"
	send -q "$q" -H 'x-death:json=[{"time": {"$timestamp": '$((died + 600))'}}]' new
	hold_message "$q"
	listen -q "$q" -W 60 --body new
	kill -KILL "$holder_pid"
	expect_status 0 e
}
