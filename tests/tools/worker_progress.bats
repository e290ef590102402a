#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Bad messages do not stop good ones.  tests/unit/worker/outcome/test_breaker.c has the long cases, in simulated time.
# shellcheck disable=SC2016,SC2154 # code for other shells; assigned by run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=progress_$BATS_TEST_NUMBER
	alarm=
	touch log started
	install /dev/stdin job <<-'EOF'
		#!/bin/sh
		bodies=$(cat)
		echo "$bodies" >>tried
		case $bodies in *bad*) exit 1 ;; esac
		[ ! -e outage ] && echo "$bodies" >>log
	EOF
}

teardown() {
	end_spawned
	[ -z "$alarm" ] || "$broker" ctl set_vm_memory_high_watermark 0.6
}

has_done() { [ "$(sort -u log | wc -l)" -eq "$1" ]; } # N
has_tried() { [ "$(grep -c "$2" tried)" -ge "$1" ]; } # N PATTERN

redeliveries_do_not_pause() { # PUBLISH-COMMAND...
	seq 12 | sed 's/.*/bad&\ngood&/' | "$@"
	await 30 has_tried 36 bad
	echo later | "$@"
	await 10 has_done 13
	run ! grep 'in a row' w.err
}

@test "the redeliveries of bad messages do not pause the worker" {
	spawn w worker -q "$queue" ./job
	await_consumers 10 1 "$queue"
	redeliveries_do_not_pause work-publish -q "$queue" -l
}

# bats test_tags=slow
@test "bad messages do not pause the worker of a temporary queue, and the warning does not advise --setup" {
	spawn w sh -c 'exec worker -e amq.fanout --notify-fd 4 ./job 4>ready'
	await 10 test -s ready
	redeliveries_do_not_pause send -e amq.fanout -r '' -l
	grep -q 'return to their queue without limit: .* -q' w.err
	run ! grep -e --setup w.err
}

@test "a publisher's own x-paused-at does not pause a worker without retry queues" {
	work-publish -q "$queue" -H "x-paused-at=$(date +%s)" bad
	spawn w worker -q "$queue" ./job
	await_log 'it goes back to its queue in 1 s' w.err
	run ! grep pausing w.err
}

survives_outage() { # WORKER-OPTION...
	touch outage
	{ echo bad && seq 12; } | while read -r body; do work-publish -q "$queue" -H "key=$body" "$body"; done
	spawn w worker -q "$queue" "$@" ./job
	await_log 'until one succeeds; give --health-check to tell an outage from bad messages$' w.err
	await_log 'exit status 1; holding it for another try$' w.err
	await 30 has_tried 1 '^12$'
	rm outage
	await 60 has_done 12
	kill -TERM "$w_pid"
	expect_status 0 w
	await 10 holds 1 "$queue" "$queue".retry.{5s,30s,5m}
}

# bats test_tags=slow
@test "good messages that failed in an outage run although an older one is bad" {
	worker --setup -q "$queue"
	survives_outage
}

# bats test_tags=slow
@test "good messages that failed in an outage run without retry queues" { survives_outage; }

# bats test_tags=slow
@test "good messages that failed in an outage run with --batch" { survives_outage --batch 13; }

# bats test_tags=slow
@test "good messages that failed in an outage run with --order-by" { survives_outage --order-by header:key; }

@test "a job that was running when the pauses began keeps its message" {
	touch outage
	spawn w worker -q "$queue" -P 12 sh -c 'echo >>started; until [ -e go ]; do sleep 0.1; done; exec ./job'
	seq 12 | work-publish -q "$queue" -l
	await 30 eval '[ "$(wc -l <started)" = 12 ]'
	touch go
	await 30 eval '[ "$(grep -c "exit status 1" w.err)" -ge 12 ]'
	rm outage
	await 60 has_done 12
	[ "$(sort -n log)" = "$(seq 12)" ]
	run ! grep 'cannot read' w.err
}

# bats test_tags=slow
@test "a good message runs after a row of bad ones, each of which is tried once during the pauses" {
	worker --setup -q "$queue.retried"
	for name in "$queue" "$queue.retried"; do
		rm -f tried log
		{ seq -f bad%g 13 && echo good; } | work-publish -q "$name" -l
		spawn w worker -q "$name" ./job
		await 60 test -s log
		[ "$(sed '/^good$/q' tried | tail -n 4 | xargs)" = 'bad11 bad12 bad13 good' ]
		end_spawned
	done
}

has_held() { [ "$(grep -c 'holding it' "$2")" -ge "$1" ]; } # N FILE

start_broken() { # WORKER-OPTION...
	seq -f old%g 14 | work-publish -q "$queue" -l
	spawn broken worker "$@" -q "$queue" sh -c '[ -e repaired ] && exec ./job'
	await_log 'failed in a row' broken.err
	await 30 has_held 3 broken.err
}

breaks_alone() { # PEER-COMMAND...
	start_broken
	spawn healthy worker -q "$queue" "$@"
}

leaves_jobs_to_peer() {
	breaks_alone ./job
	for n in $(seq 60); do
		put "new$n"
		sleep 0.3 # over several pauses
	done
	await 60 has_done 74
}

# bats test_tags=slow
@test "a broken worker leaves its jobs to a healthy one" { leaves_jobs_to_peer; }

# bats test_tags=slow
@test "a broken worker with retry queues leaves its jobs to a healthy one" {
	worker --setup -q "$queue"
	leaves_jobs_to_peer
	grep -q "leaving it to another worker; it goes to '$queue'" broken.err
}

# bats test_tags=slow
@test "a broken worker does not keep the jobs that wait for a slow peer" {
	breaks_alone sh -c 'sleep 1; exec ./job'
	await 90 has_done 14
}

# bats test_tags=slow
@test "a broken worker with retry queues does not keep the jobs that wait for a slow peer" {
	worker --setup -q "$queue"
	breaks_alone sh -c 'sleep 1; exec ./job'
	await 90 has_done 14
}

# bats test_tags=slow
@test "a broken worker with a backlog in another queue does not keep the jobs that wait for a slow peer" {
	seq -f own%g 100 | work-publish -q "$queue.own" -l
	start_broken -q "$queue.own"
	spawn healthy worker -q "$queue" sh -c 'sleep 1; exec ./job'
	await 90 has_done 14
}

# bats test_tags=slow
@test "a broken worker's quick failures on a slow link do not raise its prefetch" {
	for name in "$queue".{a,b}; do seq -f "$name bad%g" 50 | work-publish -q "$name" -l; done
	spawn_proxy --delay 0.2
	spawn broken worker -u "$through$vhost" -q "$queue.a" -q "$queue.b" --attempts 1 ./job
	await 60 has_held 3 broken.err
	untried=$((100 - $(depth "$queue.a") - $(depth "$queue.b") - $(sort -u tried | wc -l)))
	echo "untried: $untried"
	[ "$untried" -le 4 ]
}

# bats test_tags=slow
@test "a broken worker hands over one job at a time, so that a good message does not wait behind them all" {
	worker --setup -q "$queue"
	breaks_alone -p 1 sleep 600
	await 60 eval '[ "$(grep -c "leaving it" broken.err)" -ge 3 ]'
	[ "$(depth "$queue")" -le 2 ]
	kill -KILL "$healthy_pid"
}

# bats test_tags=slow
@test "handing a job over counts at most once against a delivery limit" {
	queue declare --queue-type quorum --delivery-limit 100 "$queue"
	breaks_alone sh -c 'printenv AMQP_HEADERS >>headers; exec ./job'
	await 90 has_done 14
	jq -s -e 'map(."x-delivery-count" // 0) | length > 0 and max <= 1' headers
}

# bats test_tags=slow
@test "a worker that starts during an outage pauses at the first job that is handed to it" {
	touch outage
	worker --setup -q "$queue"
	breaks_alone ./job
	await_log '^worker: a job that another worker offered failed here too: pausing, ' healthy.err
	await 60 has_held 3 healthy.err
	run ! grep -e 'trying again' -e '\.retry\.' <(sed '1,/failed here too/d' healthy.err)
	rm outage
	await 120 has_done 14
}

# bats test_tags=slow
@test "a worker that may not publish hands each job over once" {
	need_control ctl
	queue declare --queue-type quorum "$queue"
	add_guest "rmq-test-$queue" '' '' '.*'
	start_broken -u "$guest_url"
	spawn healthy worker -q "$queue" ./job
	await 60 eval '[ "$(wc -l <log)" -ge 8 ]'
	delete_guest "rmq-test-$queue"
}

# bats test_tags=harm
@test "an alarm blocks one handover, and the other jobs run after the outage" {
	need_control ctl
	worker --setup -q "$queue"
	start_broken
	alarm=1
	"$broker" ctl set_vm_memory_high_watermark 0.00001
	spawn healthy worker -q "$queue" ./job
	await_log 'has blocked publishing' broken.err
	await 60 has_held $(($(grep -c 'holding it' broken.err) + 2)) broken.err
	touch repaired
	await 60 has_done 13
	"$broker" ctl set_vm_memory_high_watermark 0.6
	await 60 has_done 14
}

@test "--until-done does not pause, so each job has exactly its attempts" {
	worker --setup -q "$queue" --attempts 3 --delays 100ms
	seq -f bad%g 12 | work-publish -q "$queue" -l
	run -1 worker -q "$queue" --attempts 3 --delays 100ms --until-done -W 60 ./job
	[[ $output != *'in a row'* ]]
	await_depth 10 12 "$queue.dead"
	[ "$(wc -l <tried)" = 36 ]
}

# bats test_tags=soak
@test "an outage of twelve minutes dead-letters nothing, and no message is held for much over five" {
	need_control ctl
	touch outage
	worker --setup -q "$queue.few"
	worker --setup -q "$queue.many"
	worker --setup -q "$queue.held" --attempts 4 --delays 1s
	seq -f few%g 12 | work-publish -q "$queue.few" -l
	seq -f many%g 2000 | work-publish -q "$queue.many" -l
	seq -f held%g 12 | work-publish -q "$queue.held" -l
	seq -f plain%g 100 | work-publish -q "$queue.plain" -l
	spawn few worker -q "$queue.few" ./job
	spawn many worker -q "$queue.many" ./job
	spawn held worker -q "$queue.held" --attempts 4 --delays 1s ./job
	spawn plain sh -c 'exec worker -q "$0" -p 100 sh -c "echo \$AMQP_REDELIVERED >>flags; exec ./job"' "$queue.plain"
	sleep 720 # the outage
	grep -q "held for five minutes while every job failed; it goes to '$queue.few.retry.5s'" few.err
	grep -q "held for five minutes while every job failed; it goes to '$queue.held'" held.err
	[ "$(tail -n 30 flags | sort -u | wc -l)" = 1 ]
	[ "$(tail -n 1 flags)" != "$(head -n 1 flags)" ]
	rm outage
	await 600 has_done 2124
	for name in few many held; do [ "$(depth "$queue.$name.dead")" = 0 ]; done
}
