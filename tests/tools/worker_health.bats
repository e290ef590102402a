#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker --health-check, and what operators see of a worker whose jobs fail.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

# The service is down while ./down exists. "crash" brings it down once, and "poison" each time, for one check.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=health_$BATS_TEST_NUMBER
	touch runs checks
	install /dev/stdin job <<-'EOF'
		#!/bin/sh
		body=$(paste -s -d ,)
		echo "$body ${AMQP_ATTEMPT:--}" >>runs
		case $body in
		*crash*) ! mkdir crashed 2>/dev/null || touch down ;;
		*poison*) touch brief down ;;
		bad*) printf 'first\nno \033such order\n' >&2; exit 2 ;;
		esac
		[ ! -e down ] || exit "${STATUS:-1}"
	EOF
	install /dev/stdin check <<-'EOF'
		#!/bin/sh
		echo check >>checks
		while [ -e hang ]; do sleep 0.1; done
		echo connecting
		[ -e down ] || { echo up; exit 0; }
		[ ! -e brief ] || rm brief down
		echo 'no response' >&2
		exit 2
	EOF
}

teardown() {
	rm -f hang
	end_spawned
	be_patient
	[ -z "${guest_url:-}" ] || delete_guest "rmq-test-$queue"
}

start() { spawn "$1" worker -q "$queue" --health-check ./check "${@:2}" ./job; } # NAME OPTION...
has_lines() { [ "$(wc -l <"$2")" -ge "$1" ]; }                                   # N FILE
await_checks() { await $((3 * $1)) has_lines $(($(wc -l <checks) + $1)) checks; } # N
await_outage() { await_log 'starting no job' "$1.err"; }                         # NAME
ran() { paste -s -d '|' runs; }

stop() { # NAME
	local pid=${1}_pid
	kill -TERM "${!pid}"
	expect_status 0 "$1"
}

@test "the check runs once while jobs succeed, with a job's environment, and without our input or output" {
	put a b c
	run -0 worker -q "$queue" -c 3 --health-check './check; cat >input; env >environment' ./job <<<text
	[ "$output" = '' ]
	[ "$(cat checks input)" = check ]
	grep -qx "AMQP_QUEUE=$queue" environment
	run -1 grep -E '^AMQP_(URL|ATTEMPT|HEADERS)=' environment
}

@test "if the health check passes, failures count, and there is no breaker" {
	put bad{1..30} good
	start w --attempts 1
	await_log good runs
	await_depth 60 30 "$queue.dead"
	run -1 grep -e 'in a row' -e 'health check' w.err
}

survives_outage() { # OPTION...
	put crash next
	start w --attempts 1 --halt-after 1 "$@"
	await_outage w
	await_checks 1
	[ "$(wc -l <runs)" = 1 ]
	rm down
	expect_status 0 w
	[ "$(depth "$queue") $(depth "$queue.dead")" = '0 0' ]
}

@test "an outage uses no attempt, and is logged once; --until-done waits" {
	survives_outage --until-done
	[ "$(ran)" = 'crash 1|crash 1|next 1' ]
	run -0 grep 'health check' w.err
	[ "${lines[0]}" = 'worker: health check failed with exit status 2: no response; starting no job until it passes' ]
	[[ ${lines[1]} == *'exit status 1; that does not count, because the health check has failed' ]]
	[ "${lines[*]:2}" = 'worker: health check passed: up; healthy again' ]
}

# bats test_tags=slow
@test "an excused run is none of --count" { survives_outage -c 2; }

# bats test_tags=slow
@test "an excused run does not count towards --max-jobs" { survives_outage --max-jobs 2; }

# bats test_tags=slow
@test "an outage splits no batch" {
	queue declare --queue-type quorum "$queue"
	STATUS=65 survives_outage --batch 2,60 --until-empty
	[ "$(ran)" = 'crash,next -|crash,next -' ]
}

# bats test_tags=slow
@test "other actions and replies stay as they are" {
	put crash
	STATUS=65 run -1 worker -q "$queue" --attempts 3 -c 1 --health-check ./check ./job
	[ "$(get_pika "$queue.dead")" = crash ]
	rm down
	start w --reply
	await_consumers 60 1 "$queue"
	touch down hang
	run ! rpc-call -q "$queue" -W 25 request
	[[ $output == *'status 1'* ]]
	rm hang
	await_outage w
}

# bats test_tags=slow
@test "failed jobs keep their slots, one check runs at a time, and it is killed after 30 s" {
	start w -P 2 -p 9 --attempts 1
	put first
	await_log first runs
	touch hang
	put bad1 bad2 bad3
	await 60 has_lines 3 runs
	await 60 has_lines 2 checks
	kill -USR2 "$w_pid"
	await_log 'jobs started' w.err
	[ "$(wc -l <checks)" = 2 ]
	await_log 'health check failed with a timeout after 30 s' w.err
	[ "$(wc -l <runs) $(depth "$queue.dead")" = '3 0' ]
	rm hang
	await_depth 60 3 "$queue.dead"
}

@test "a first check that cannot run ends the worker, and an empty one is refused" {
	put a
	run -127 worker -q "$queue" --health-check ./missing ./job
	[[ $output == 'worker: cannot start: health check failed with exit status 127: '*missing* ]]
	run -126 worker -q "$queue" --health-check ./runs ./job
	run -64 worker -q "$queue" --health-check '' ./job
	[[ $output == *'must not be empty'* ]]
	[ "$(worker -q "$queue" -c 1 printenv AMQP_REDELIVERED)" = 0 ]
}

# bats test_tags=slow
@test "time limits and signals end the wait, also for a check that hangs" {
	need_steady_broker
	put bad
	run -1 worker -q "$queue" --health-check false -c 1 --idle-timeout 3 ./job
	[ "${lines[*]:1}" = 'worker: stopped while waiting for the health check to pass worker: no job succeeded' ]
	run -1 worker -q "$queue" --health-check false --until-done -W 3 ./job
	spawn w worker -q "$queue" --attempts 1 --grace 0 --health-check ./check sh -c 'touch hang; false'
	await 60 has_lines 2 checks
	stop w
	grep -q 'its job failed, and the health check has not ended; it goes back to its queue$' w.err
	await_depth 10 1 "$queue"
}

# bats test_tags=slow
@test "a worker that starts during an outage is ready, and a pause outlasts the outage" {
	spawn supervisor /usr/bin/python3 "$tests/helpers/supervisor.py" "$PWD/notify"
	await 5 test -S notify
	put a
	touch down
	NOTIFY_SOCKET=$PWD/notify start w
	await_log READY=1 supervisor.out
	await_log 'STATUS=failing: the health check fails' supervisor.out
	kill -USR1 "$w_pid"
	await_consumers 60 0 "$queue"
	rm down
	await_log 'healthy again' w.err
	await_depth 60 1 "$queue"
	[ ! -s runs ]
	kill -USR1 "$w_pid"
	await_log '^a' runs
	await_log 'STATUS=taking messages' supervisor.out
}

# bats test_tags=slow
@test "a message that causes outages has three excuses" {
	put poison good
	run -1 worker -q "$queue" --attempts 2 --delays 100ms --until-done -W 100 --health-check ./check ./job
	[ "$(grep -c 'poison 1' runs) $(grep -c 'poison 2' runs) $(grep -c good runs)" = '4 1 1' ]
	[ "$(get_pika "$queue.dead")" = poison ]
}

# bats test_tags=slow
@test "the batch of a message that causes outages is split, and it takes no other job with it" {
	for option in --batch=3 --jobs=3; do
		put poison a b
		run -1 worker -q "$queue" --attempts 1 $option --until-done -W 100 --health-check ./check ./job
		[ "$(receive -q "$queue.dead" --until-empty)" = poison ]
	done
}

# bats test_tags=slow
@test "a resident handler that needs the service to start is restarted after the outage" {
	put crash next
	touch down
	spawn w worker -q "$queue" --resident --attempts 1 -c 2 --health-check ./check sh -c 'echo >>starts
		while read -r id envelope; do echo "$envelope" | ./job || exit; echo "$id 0" >&3; done'
	await_checks 2
	rm down
	await_log 'does not count' w.err
	await_checks 1
	cp starts before
	await_checks 1
	cmp starts before
	rm down
	expect_status 0 w
}

# bats test_tags=slow
@test "a handler's failed starts do not outrun a slow check" {
	put a
	spawn w worker -q "$queue" --resident -c 1 --health-check ./check sh -c '! mkdir once || touch down hang
		[ ! -e down ] && read -r id _ && echo "$id 0" >&3'
	await 60 has_lines 2 checks
	sleeps "$w_pid"
	rm hang
	await_outage w
	rm down
	expect_status 0 w
}

# bats test_tags=slow
@test "a job that ran through an outage is excused after it" {
	put slow crash
	spawn w worker -q "$queue" -P 2 -c 2 --attempts 1 --health-check ./check -I {} sh -c '
		if [ "$0" = slow ] && mkdir began; then until [ -e go ]; do sleep 0.1; done; exit 1; fi
		echo "$0" | ./job' {}
	await_outage w
	rm down
	await_log 'healthy again' w.err
	touch go
	expect_status 0 w
}

# --- who keeps the queue --------------------------------------------------------------------------

leaves_to_peer() { # TYPE OPTION...
	queue declare --queue-type "$1" "$queue"
	put crash {1..5}
	start w "${@:2}"
	await_outage w
	await_consumers 60 1 "$queue"
	spawn peer worker -q "$queue" awk 1
	await 60 has_lines 6 peer.out
	await_consumers 60 1 "$queue"
	stop peer
	await_consumers 60 1 "$queue"
}

@test "an unhealthy worker leaves its queue to a peer, and is its last consumer" { leaves_to_peer classic; }

# bats test_tags=slow
@test "an unhealthy worker leaves a quorum queue to a peer, with a fixed prefetch and --declare=none" {
	leaves_to_peer quorum -p 4 --declare=none
}

keeps_queue() { # OPTION...
	put crash next
	start w "$@"
	await_outage w
	spawn peer worker -q "$queue" cat
	await_checks 3
	rm down
	await_log next runs
	[ ! -s peer.out ]
}

# bats test_tags=slow
@test "a single active consumer keeps its queue" {
	queue declare --queue-type quorum --single-active-consumer "$queue"
	keeps_queue
}

# bats test_tags=slow
@test "an unhealthy ordered worker keeps its queue" { keeps_queue --order-by routing-key; }

# bats test_tags=slow
@test "a subscriber of a quorum queue requeues nothing, and its restarts use up no delivery limit" {
	queue declare --queue-type quorum --delivery-limit 2 "$queue"
	put crash
	spawn_proxy --trace trace
	start w -u "$through$vhost"
	await_outage w
	await_checks 3
	run -1 grep 'returned [1-9]' trace
	stop w
	for _ in 1 2 3 4; do
		await_depth 60 1 "$queue"
		start w
		await_depth 60 0 "$queue"
		stop w
	done
	[ "$(get_pika "$queue")" = crash ]
}

# bats test_tags=soak
@test "an unhealthy subscriber replaces its messages every five minutes, unless it is ordered or may not copy" {
	local -a options=(-p 1 --max-jobs 1 --health-check 'test ! -e down' printenv AMQP_HEADERS)
	need_control ctl
	touch down
	add_guest "rmq-test-$queue" '' '' '.*'
	for name in copies ordered reader; do fill "$queue.$name" 1 --queue-type quorum --delivery-limit 2; done
	spawn ordered worker -q "$queue.ordered" --order-by header:k "${options[@]}"
	spawn reader worker -q "$queue.reader" -u "$guest_url" "${options[@]}"
	spawn copies worker -q "$queue.copies" "${options[@]}"
	start clock
	await_checks 160
	rm down
	for name in copies ordered reader; do expect_status 0 $name; done
	[ "$(grep -l x-origin-queue ./*.out)" = ./copies.out ]
	run -1 grep 'count":[1-9]' ./*.out
}

# bats test_tags=harm,oldbroker
@test "a consumer timeout during an outage is not blamed on the job" {
	need_control ctl
	be_impatient 7000 200 # well above the 2 s between checks, so that no timeout meets a running job
	queue declare --queue-type quorum "$queue"
	put crash
	start w --attempts 1 --order-by routing-key
	for round in 1 2; do
		await 60 eval '[ "$(grep -c "does not count" w.err)" = $round ]'
		await 60 eval 'tail -n 1 w.err | grep -qv "health check"'
		[ $round = 2 ] || rmdir crashed
		rm down
	done
	await 60 has_lines 3 runs
	[ "$(depth "$queue.dead")" = 0 ]
}

outlasts_timeouts() {
	put a b
	await 90 eval '[ "$(grep -c "timed out\|timeout\|cancelled" w.err)" -ge 4 ]'
	be_patient
}

# bats test_tags=harm,oldbroker
@test "consumer timeouts use up no delivery limit of what a paused worker holds" {
	limits_classic || skip "RabbitMQ 4.3 can lose the timer of a consumer timeout on an idle queue"
	need_control ctl
	be_impatient 4000 200
	queue declare --queue-type quorum --delivery-limit 2 --arg x-expires=600000 "$queue"
	pause_worker -P 2
	await_log 'would otherwise expire' w.err
	outlasts_timeouts
	kill -USR1 "$w_pid"
	await_log ^a runs
	await_log ^b runs
}

# bats test_tags=harm,oldbroker
@test "consumer timeouts use up no delivery limit of what an unhealthy worker holds" {
	limits_classic || skip "RabbitMQ 4.3 can lose the timer of a consumer timeout on an idle queue"
	need_control ctl
	be_impatient 4000 200
	queue declare --queue-type quorum --delivery-limit 2 "$queue"
	touch down
	start w -P 2
	await_outage w
	outlasts_timeouts
	rm down
	await_log ^a runs
	await_log ^b runs
}

# An unused queue of the same kind shows when the time has passed.
outlasts_expiry() { # TYPE DECLARE-OPTION...
	need_control ctl vhosts
	spawn w worker -q "$queue" --queue-type "$@" --notify-fd 9 ./job 9>ready
	await 60 test -s ready
	kill -USR1 "$w_pid"
	await_log paused w.err
	for body in a b c; do publish_pika '' "$queue" $body; done
	queue declare --queue-type "$1" --arg "x-expires=${pause_ms:-9000}" "clock.$queue"
	await 60 eval 'sleep 2; ! "$broker" ctl list_queues -p "$VHOST" name | grep -qx "clock.$queue"'
	[ ! -s runs ]
	kill -USR1 "$w_pid"
	await 60 has_lines 3 runs
}

# bats test_tags=slow
@test "a pause does not let a quorum queue with x-expires vanish" {
	outlasts_expiry quorum --arg x-expires=4000 --arg x-dead-letter-exchange=amq.fanout
}

# bats test_tags=slow
@test "a pause does not let a classic queue vanish whose policy expires it" {
	need_control ctl vhosts
	"$broker" ctl set_policy -p "$VHOST" "$queue" "^$queue\$" '{"expires": 6000}'
	outlasts_expiry classic
}

# bats test_tags=slow
@test "a paused worker learns of x-expires beside a long dead-letter key" {
	queue=q # leaves room in the broker's refusal
	queue declare --queue-type quorum --arg x-expires=600000 --arg x-dead-letter-exchange=amq.fanout \
		--arg "x-dead-letter-routing-key=$(printf k%063d 0)" "$queue"
	pause_worker
	await_log 'would otherwise expire' w.err
}

# bats test_tags=slow
@test "a paused worker keeps what it has learned of x-expires if a long name cuts the refusals short" {
	queue=$(printf q%0150d 0)
	queue declare --queue-type quorum --arg x-expires=600000 "$queue"
	pause_worker
	await_log 'would otherwise expire' w.err
}

# bats test_tags=slow
@test "a classic queue with x-expires outlasts a pause without a subscription" {
	outlasts_expiry classic --arg x-expires=6000
	kill -USR1 "$w_pid"
	await_consumers 60 0 "$queue"
	for body in d e f; do publish_pika '' "$queue" $body; done
	await_depth 60 3 "$queue"
	run -1 grep 'would otherwise expire' w.err
}

# bats test_tags=slow
@test "a paused worker stays subscribed to a classic queue with x-expires if the renewal fails" {
	need_control ctl
	queue declare --arg x-expires=600000 "$queue"
	add_guest "rmq-test-$queue" '.*' '.*' '.*'
	pause_worker -u "$guest_url"
	await_consumers 60 0 "$queue"
	"$broker" ctl set_user_limits "rmq-test-$queue" '{"max-connections": 1}'
	newest=$("$broker" ctl list_connections user connected_at pid | grep "^rmq-test-$queue\>" | sort | tail -n 1 | cut -f 3)
	"$broker" ctl close_connection "$newest" test
	await_log 'would otherwise expire' w.err
	await_consumers 60 1 "$queue"
}

pause_worker() { # OPTION...
	spawn w worker -q "$queue" "$@" ./job
	put first
	await_log first runs
	kill -USR1 "$w_pid"
}

# bats test_tags=slow
@test "a paused single active consumer of an expiring queue makes way for its standby" {
	queue declare --queue-type quorum --single-active-consumer --arg x-expires=20000 "$queue"
	pause_worker
	await_log "keeping queue '$queue' in use, as it would otherwise expire$" w.err
	spawn standby worker -q "$queue" awk 1
	put a b c
	await 60 has_lines 3 standby.out
}

# bats test_tags=slow
@test "a paused single active consumer can resume, and also makes way for a standby that came before the pause" {
	queue declare --queue-type quorum --single-active-consumer --arg x-expires=600000 "$queue"
	pause_worker
	await_consumers 60 0 "$queue"
	kill -USR1 "$w_pid"
	put second
	await_log second runs
	spawn standby worker -q "$queue" --notify-fd 9 awk 1 9>ready
	await 60 test -s ready
	kill -USR1 "$w_pid"
	await 60 eval '[ "$(grep -cx "worker: paused" w.err)" = 2 ]'
	put a b c
	await 60 has_lines 3 standby.out
}

# bats test_tags=slow
@test "a paused single active consumer without a standby keeps the queue alive and uses up no delivery limit" {
	pause_ms=30000 outlasts_expiry quorum --arg x-expires=12000 --arg x-single-active-consumer:bool=true \
		--arg x-delivery-limit=2
}

# bats test_tags=slow
@test "a paused worker that one queue needs keeps nothing from the peers of another" {
	queue declare --queue-type quorum "$queue"
	queue declare --queue-type quorum --arg x-expires=600000 "$queue.other"
	pause_worker -q "$queue.other" -P 2
	await_log 'would otherwise expire' w.err
	await_consumers 60 0 "$queue"
	put {1..6}
	[ "$(worker -q "$queue" -p 1 -c 6 -W 60 sh -c 'echo "$(cat)$AMQP_REDELIVERED"' | xargs)" = '10 20 30 40 50 60' ]
	await_consumers 60 1 "$queue.other"
	kill -USR1 "$w_pid"
	put second
	await_log second runs
}

# bats test_tags=slow
@test "a pause in which the worker stays subscribed is no idle time" {
	queue declare "$queue"
	queue declare --queue-type quorum --arg x-expires=600000 "$queue.other"
	pause_worker -q "$queue.other" --idle-timeout 10
	await_consumers 60 0 "$queue"
	put second
	run -1 queue wait --empty -W 11 "$queue"
	kill -USR1 "$w_pid"
	await_log second runs
}

# bats test_tags=slow
@test "a pause that keeps one subscription requeues another queue's redelivered messages, and copies none" {
	fill "$queue" 5 --queue-type quorum --delivery-limit 20
	receive -q "$queue" --peek
	queue declare --queue-type quorum --arg x-expires=600000 "$queue.other"
	touch hang
	spawn w worker -q "$queue" -q "$queue.other" --prefetch 6 ./check
	await 60 test -s checks
	await_depth 60 2 "$queue"
	kill -USR1 "$w_pid"
	await_depth 60 4 "$queue"
	[ "$(receive -q "$queue" -c 4 -W 60 -F '%s%{x-origin-queue}\n' | sort | xargs)" = '2 3 4 5' ]
}

# bats test_tags=slow
@test "what an unhealthy worker holds beyond --count is requeued when it recovers" {
	for name in "$queue" "$queue.other"; do queue declare "$name"; done
	touch down
	start w -q "$queue.other" -c 1
	await_outage w
	for name in "$queue" "$queue.other"; do
		send -q "$name" "$name"
		await_depth 60 0 "$name"
	done
	rm down
	expect_status 0 w
	[ "$(wc -l <runs)" = 1 ]
	await 60 holds 1 "$queue" "$queue.other"
}

# bats test_tags=slow
@test "an unhealthy worker decides for each of its queues" {
	queue declare "$queue.other"
	leaves_to_peer quorum -q "$queue.other"
	await_consumers 60 1 "$queue.other"
	spawn peer worker -q "$queue.other" --notify-fd 9 true 9>ready
	await 60 test -s ready
	await_consumers 60 1 "$queue.other"
	rm down
	await_consumers 60 2 "$queue.other"
}

# bats test_tags=slow
@test "an expiring queue can be replaced during a pause" {
	queue declare --queue-type quorum --arg x-expires=600000 "$queue"
	pause_worker
	await_log 'would otherwise expire' w.err
	await_consumers 60 1 "$queue"
	queue delete --force "$queue"
	sleeps "$w_pid"
	queue declare --queue-type quorum --arg x-expires=700000 "$queue"
	await_consumers 60 1 "$queue"
	kill -USR1 "$w_pid"
	put second
	await_log second runs
}

# bats test_tags=slow
@test "a paused worker that may not probe a quorum queue leaves it, with a warning" {
	need_control ctl
	queue declare --queue-type quorum "$queue"
	add_guest "rmq-test-$queue" '' '' '.*'
	pause_worker -u "$guest_url"
	await_log "cannot tell whether queue '$queue' expires without a consumer; if it does, give its x-expires to --arg" w.err
	await_consumers 60 0 "$queue"
}

# --- what operators see ---------------------------------------------------------------------------

health_is() { fleet "$queue" --select "health=$1" -c 1 -J >it; } # VALUE

# A second round of questions would add a second to -W.
probe_names_it() {
	local began
	began=$(now_ms)
	run -1 --separate-stderr fleet "$queue" --select health=ok -c 3 -W 1
	[ $(($(now_ms) - began)) -lt 2000 ] || return
	[ -z "$output" ] && diff - <(echo "$stderr") <<-END
		fleet: worker $w_pid on $(hostname) is failing; last error: exit status 1
		fleet: too few workers of fleet '$queue' are healthy: 0 of 3
	END
}

@test "ten failed or postponed runs make a worker failing, until one succeeds" {
	touch hang
	start w --fleet "$queue" --attempts 2 --delays 1h --exit-map 1=later
	await 60 health_is unknown
	rm hang
	await 60 health_is ok
	[ "$(json 'it["last_success"], it["last_error"]' it)" = '[null, null]' ]
	put bad{1..9}
	await_depth 60 9 "$queue.retry.1h"
	await 60 health_is ok
	[ "$(json 'it["last_error"]' it)" = '"exit status 2: no \u001bsuch order"' ]
	run -0 on_terminal "fleet -c 1 -W 60 $queue"
	[[ ${lines[2]} == '  last error at 20'*'Z: exit status 2: no \033such order' ]]
	echo 'exit 0' >check
	touch down
	put postponed
	await 60 health_is failing
	[ "$(json 'it["state"]' it)" = '"working"' ]
	await 60 probe_names_it
	kill -USR2 "$w_pid"
	await_log '^worker: failing: none of the last ten jobs has succeeded; last error: exit status 1$' w.err
	rm down
	put good
	await 60 health_is ok
	[[ $(json 'it["last_success"]' it) == '"20'*'Z"' ]]
	on_terminal "fleet -c 1 -W 60 $queue" | grep '^  last success at 20.*Z$'
}

@test "an open breaker makes a worker failing, and its notice names --health-check" {
	put bad{1..10}
	spawn w worker -q "$queue" --fleet "$queue" ./job
	await_log 'pausing, then running one job at a time until one succeeds; give --health-check to tell an outage from bad messages$' w.err
	await 60 health_is failing
	kill -USR2 "$w_pid"
	await_log 'failing: the circuit breaker is open' w.err
}

# bats test_tags=slow
@test "each check of the manual's Monitoring passes, and fires when it should" {
	local -a alerts
	queue="jobs"
	mapfile -t alerts < <(sed -n '/^## Monitoring/,$p' "$tests/../docs/deployment.md" | grep '^rmq ')
	[ ${#alerts[@]} = 3 ]
	for name in a b c; do start $name --fleet prod --attempts 1; done
	for alert in "${alerts[@]}"; do await 60 sh -c "$alert"; done
	put bad
	await_depth 60 1 jobs.dead
	run -2 sh -c "${alerts[2]}"
	put crash
	await 60 grep -q 'starting no job' a.err b.err c.err
	run -1 sh -c "${alerts[0]}"
	for name in a b c; do stop $name; done
	await_consumers 60 0 jobs
	run -2 sh -c "${alerts[1]}"
}
