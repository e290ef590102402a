#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker --forward: how the target is declared, and what happens while it takes no messages.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
setup() { setup_case; next=$queue.next; }
teardown() { teardown_case; }

echoing=(sh -c 'body=$(cat); echo "$body" >>log; printf %s "$body"')
unavailable='starting no job until it takes messages'

stage() { worker -q "$queue" --until-empty -W 60 --forward "$next" "$@"; } # OPTION... -- COMMAND...
spawn_stage() { spawn w worker -q "$queue" --forward "$next" "$@" -- "${echoing[@]}"; }
bodies() { receive -q "$next" --until-empty | xargs; }

# Declares a target that holds one message, and puts one there.
fill_target() {
	declare_queue "$next" '{"x-max-length": 1, "x-overflow": "reject-publish"}'
	publish_pika '' "$next" filler
}

@test "the target is declared before the first job, durable and without the worker's queue arguments" {
	put a
	run -0 stage --queue-type classic --arg x-max-length=9 --pass-url -- queue declare --must-exist "$next"
	declare_queue "$next"
}

@test "a target with arguments is used as it is, and --declare applies" {
	put a
	run -67 stage --declare=passive -- "${echoing[@]}"
	[[ $output == "worker: $queue: cannot forward to queue '$next': "* ]]
	declare_queue "$next" '{"x-max-length": 9}'
	run -78 stage --declare=strict -- "${echoing[@]}"
	[ ! -s log ]
	run -0 stage -- "${echoing[@]}"
	[ -z "$output" ]
	[ "$(bodies)" = a ]
}

# bats test_tags=oldbroker
@test "a target that is not durable is refused, unless --declare=passive accepts it" {
	declare_queue "$next" '{}' '{"durable": false}' || skip "this broker has no transient queues"
	put a
	run -78 stage -- cat
	[[ $output == *--declare=passive* ]]
	run -0 stage --declare=passive -- cat
	[ "$(bodies)" = a ]
}

# bats test_tags=core
@test "a job is not acknowledged before its output is confirmed" {
	fill_target
	work-publish -q "$queue" --message-id job-a a
	spawn_stage --grace 0.5 --once recorded
	await 10 has_run 1
	kill -TERM "$w_pid"
	expect_status 75 w
	grep -qx "worker: queue '$next' has not confirmed the output of 1 job, which will run again" w.err
	run -1 grep terminating w.err
	await_depth 10 1 "$queue"
	run -1 grep job-a recorded
}

# bats test_tags=core
@test "a job is not acknowledged while only its first line is confirmed" {
	declare_queue "$next" '{"x-max-length": 1, "x-overflow": "reject-publish"}'
	work-publish -q "$queue" $'a\nb'
	spawn w worker -q "$queue" --forward-lines "$next" --grace 0.5 cat
	await_depth 10 1 "$next"
	kill -TERM "$w_pid"
	expect_status 75 w
	await_depth 10 1 "$queue"
}

# bats test_tags=core
@test "every line reaches a target that is full again and again, once" {
	fill_target
	put 30
	spawn w worker -q "$queue" --forward-lines "$next" --until-empty -I {} -- seq {}
	receive -q "$next" -c 31 -W 60 | sort -n | cmp - <(echo filler; seq 30)
	expect_status 0 w
	[ "$(depth "$queue") $(depth "$next")" = '0 0' ]
}

# bats test_tags=timing
@test "short jobs do not wait for each other's slow confirms" {
	fill "$queue" 60
	spawn_proxy --late-confirms 0.05
	# shellcheck disable=SC2154 # set by spawn_proxy
	run -0 stage -u "$through$vhost" -- cat
	[ "$(depth "$next")" -eq 60 ]
	[ "$(wc -l <proxy.err)" -lt 45 ]
}

# bats test_tags=slow
@test "a full target holds the output, for longer than a reply, without another job or attempt" {
	fill_target
	work-publish -q "$queue" --message-id job-a a
	spawn_stage -p 5 --attempts 1 --once recorded --max-jobs 3
	await_log "cannot forward to queue '$next': it rejects messages, and may be full; $unavailable" w.err
	put b c
	kill -USR2 "$w_pid"
	await_log "failing: the target of --forward takes no messages; last error: it rejects" w.err
	grep -q "1 forwarding to queue '$next'" w.err
	sleep 6
	[ "$(cat log)" = a ]
	run -1 grep job-a recorded
	[ "$(receive -q "$next" -c 4 -W 60 | sort | xargs)" = 'a b c filler' ]
	expect_status 0 w
	grep -q "forwarding to queue '$next' has resumed" w.err
	[ "$(xargs <log) $(depth "$queue.dead")" = 'a b c 0' ]
	grep -q job-a recorded
}

# bats test_tags=slow
@test "while the target is unavailable, another worker gets the prefetched messages, and a stop does not wait for --grace" {
	fill_target
	put a
	spawn w worker -q "$queue" --forward-lines "$next" -p 3 --grace 1h -- sh -c 'echo ran >>log; seq 20000'
	await_log "$unavailable" w.err
	put b c
	await_depth 10 0 "$queue"
	run -0 worker -q "$queue" -c 2 -W 60 -- cat
	[[ $output == bc || $output == cb ]]
	[ "$(cat log)" = ran ]
	kill -TERM "$w_pid"
	expect_status 75 w
	await_depth 10 1 "$queue"
}

# bats test_tags=slow
@test "an unavailable target ends the worker with 75 once the next stage has exited" {
	fill_target
	put a
	run -75 bash -c 'set -o pipefail; worker -q "$1" --forward "$2" -- cat | true' - "$queue" "$next"
	[[ $output == *"stopping, because the next stage has exited, and queue '$next' takes no messages"* ]]
	await_depth 10 1 "$queue"
}

# bats test_tags=slow
@test "a confirm that never comes makes the target unavailable too, and a time limit then gives 75" {
	put a
	spawn_proxy --silence 60.80
	# shellcheck disable=SC2154 # set by spawn_proxy
	run -75 worker -u "$through$vhost" -q "$queue" --forward "$next" -W 4 --grace 1h -- cat
	[[ $output == *"cannot forward to queue '$next': the broker does not answer; $unavailable"* ]]
	await_depth 10 1 "$queue"
}

# bats test_tags=slow
@test "a deleted target is awaited, and not created again" {
	put a
	spawn_stage -c 2
	await 10 holds 1 "$next"
	drop "$next"
	put b
	await_log "cannot forward to queue '$next': it does not exist, or its node is down; $unavailable" w.err
	run -1 depth "$next"
	declare_queue "$next" '{"x-max-length": 9}'
	expect_status 0 w
	[ "$(bodies) $(xargs <log)" = 'b a b' ]
}

# bats test_tags=slow
@test "an unavailable target gets one warning for each cause" {
	fill_target
	put a
	spawn_stage -c 1
	await_log "it rejects messages, and may be full; $unavailable" w.err
	drop "$next"
	await_log "it does not exist, or its node is down; $unavailable" w.err
	sleep 4 # twice the pause between two warnings
	declare_queue "$next"
	expect_status 0 w
	[ "$(grep -c "$unavailable" w.err)" -eq 2 ]
}

# bats test_tags=core
@test "one confirm makes the target available again, although more lines are waiting" {
	fill_target
	put 3
	spawn w worker -q "$queue" --forward-lines "$next" -c 1 -I {} -- seq {}
	await_log "$unavailable" w.err
	[ "$(get_pika "$next")" = filler ]
	await_log "forwarding to queue '$next' has resumed" w.err
	[ "$(receive -q "$next" -c 3 -W 60 | sort | xargs)" = '1 2 3' ]
	expect_status 0 w
}

# bats test_tags=core
@test "a job that ends after the target was refused is requeued without a wait for --grace" {
	put quick long
	declare_queue "$next"
	restrict '' '' '.*'
	export guest_url=$url # for teardown
	spawn w worker -u "$url" -q "$queue" --forward "$next" -P 2 --grace 1h -I {} -- sh -c 'echo "$1" | tee -a log
		until [ -e go ] || [ -e "$1.go" ]; do sleep 0.05; done' sh {}
	await 10 has_run 2
	touch quick.go
	await_log "cannot forward to queue '$next': cannot publish: " w.err
	touch go
	expect_status 77 w
	await_depth 10 2 "$queue"
}

# bats test_tags=slow
@test "after a reconnect, a deleted target is created again, and the held output goes there without another run" {
	need_control ctl
	declare_queue "$next"
	spawn_stage -c 1
	await_log 'created queue' w.err
	await_consumers 10 1 "$queue"
	drop "$next"
	put a
	await 10 has_run 1
	"$broker" ctl close_all_connections -p "$VHOST" test
	expect_status 0 w
	grep -q "queue '$next' had vanished, and is created again" w.err
	[ "$(receive -q "$next" -c 1) $(cat log)" = 'a a' ]
}

@test "with --order-by, a key's next job waits for the confirm, and lines keep their order in a full target" {
	fill_target
	put a b
	spawn w worker -q "$queue" --forward-lines "$next" --order-by routing-key -P 2 --max-jobs 2 -I {} -- \
		sh -c 'echo "$1" >>log; seq -f "$1%g" 3' sh {}
	await 10 has_run 1
	[ "$(get_pika "$next")" = filler ]
	await_depth 10 1 "$next"
	[ "$(cat log)" = a ]
	[ "$(receive -q "$next" -c 6 -p 1 -W 60 | xargs)" = 'a1 a2 a3 b1 b2 b3' ]
	expect_status 0 w
}

# bats test_tags=slow
@test "a missing permission before the first confirm gives 77; later it is waited out" {
	put a b
	restrict '' '' '.*'
	export guest_url=$url # for teardown
	run -77 stage -u "$url" -- "${echoing[@]}"
	[ ! -s log ]
	declare_queue "$next"
	run -77 stage -u "$url" -- "${echoing[@]}"
	[[ $output == "worker: $queue: cannot forward to queue '$next': cannot publish: "* ]]
	await_depth 10 2 "$queue"

	restrict '' '.*' '.*'
	spawn_stage -u "$url" -c 3
	await_depth 10 2 "$next"
	restrict '' '' '.*'
	"$broker" ctl close_all_connections -p "$VHOST" test
	put c
	await_log "cannot forward to queue '$next': cannot publish: .*; $unavailable" w.err
	restrict '' '.*' '.*'
	expect_status 0 w
	[ "$(bodies)" = 'a b c' ]
}

# bats test_tags=slow
@test "a worker that cannot connect to declare its target says so, and takes no job" {
	need_control ctl vhosts
	put a
	restrict '.*' '.*' '.*'
	export guest_url=$url # for teardown
	"$broker" ctl set_user_limits "rmq-test-$queue" '{"max-connections": 1}'
	spawn_stage -u "$url" -c 1
	await_log "cannot forward to queue '$next': .*limit.*; $unavailable" w.err
	[ "$(depth "$queue")" -eq 1 ]
	"$broker" ctl clear_user_limits "rmq-test-$queue" all
	expect_status 0 w
	[ "$(bodies)" = a ]
}

# RabbitMQ 4 reads the limit from a persistent term.
limit_messages() { # BYTES
	"$broker" ctl eval "application:set_env(rabbit, max_message_size, $1), persistent_term:put(max_message_size, $1)."
}

# bats test_tags=harm
@test "a line that the broker refuses as too large counts as status 65, and is not repeated" {
	need_control ctl
	limit=$("$broker" ctl eval 'application:get_env(rabbit, max_message_size, 0).')
	limit_messages 1000
	put big
	long=(--forward-lines "$next" --order-by routing-key -- printf 'first\n%02000d\nlast\n' 0)
	run worker -q "$queue" --until-done -W 60 "${long[@]}"
	without=$status
	run worker -q "$queue" --until-done -W 60 --attempts 3 "${long[@]}"
	limit_messages "$limit"
	[ "$without $status" = '65 1' ]
	[[ $output == *"cannot forward its output: PRECONDITION_FAILED"*"; it goes to '$queue.dead'"* ]]
	[ "$(bodies) $(get_pika "$queue.dead")" = 'first first big' ]
}

# bats test_tags=harm
@test "--halt-after counts the outputs that the broker refuses, unless a confirmed one is between them" {
	need_control ctl
	limit=$("$broker" ctl eval 'application:get_env(rabbit, max_message_size, 0).')
	limit_messages 1000
	halting=(--until-done --attempts 1 --halt-after 3 -p 20 -- sh -c 'printf "%0$(cat)d" 0')
	put 2001 2002 1 2003 2004 2 2005 2006
	run stage "${halting[@]}"
	mixed=$status
	seq 2001 2040 | work-publish -q "$queue" -l
	run stage "${halting[@]}"
	limit_messages "$limit"
	[ "$mixed $status" = '1 75' ]
	[[ $output == *"3 different messages failed in a row: stopping (--halt-after)"* ]]
	[ "$(depth "$queue")" -gt 0 ]
}

# Runs the jobs on a queue of their own, through the proxy, and appends the worker's status to $statuses.
run_halting() { # JOBS OPTION...
	queue=halt_${1// /_}
	# shellcheck disable=SC2086 # one job for each word
	put $1
	run worker -u "$through$vhost" -q "$queue" --until-done -W 60 --attempts 1 --halt-after 3 -p 20 "${@:2}" \
		-I {} -- sh -c 'case $1 in
			small) echo 1 ;;
			big) printf %02000d 0 ;;
			lines) printf "1\n2\n3\n%02000d\n" 0 ;;
			huge) head -c 129M /dev/zero ;;
			fail) exit 1 ;;
		esac' sh {}
	statuses+=("$status")
}

# bats test_tags=harm
@test "--halt-after counts in the order in which jobs ended, whenever their outputs are refused" {
	need_control ctl
	limit=$("$broker" ctl eval 'application:get_env(rabbit, max_message_size, 0).')
	limit_messages 1000
	spawn_proxy --delay 0.1
	statuses=()
	for jobs in 'big big small big big' 'big big empty big big' 'big small fail fail' \
		'fail big fail small' 'big big big empty' 'big huge big'; do
		run_halting "$jobs" --forward "$next"
	done
	run_halting 'lines big big' --forward-lines "$next" --order-by message-id
	limit_messages "$limit"
	echo "${statuses[*]}"
	[ "${statuses[*]}" = '1 1 1 75 75 75 75' ]
}
