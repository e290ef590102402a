# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# rpc-call -l with 1,000 lines and three servers, during faults and stops.
# shellcheck disable=SC2016,SC2154 # code for eval and jq; variables of run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

# The handler doubles a number. At 500, it notes its worker and the request, and waits while the file "hold" exists.
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	seq 1000 >in
	cat >handler <<-'END'
		while read -r id envelope; do
			n=${envelope##*\"payload\":\"} n=${n%%\"*}
			echo "$n" >>runs
			if [ "$n" = 500 ]; then
				echo "$PPID $envelope" >>held
				while [ -e hold ]; do sleep 0.05; done
			fi
			echo "$id $((n % ${FAIL_EVERY:-9999} == 0)) $((2 * n))" >&3
		done
	END
}

teardown() {
	rm -f hold
	end_spawned
}

declare_work_queue() { # TYPE
	q=lines_${BATS_TEST_NUMBER}_$1
	declare_queue "$q" "{\"x-queue-type\": \"$1\"}"
}

start_servers() {
	for name in a b c; do spawn "$name" rpc-server -q "$q" --resident --prefetch 1 -- sh handler; done
	await_consumers 10 3 "$q"
}

survives() { # FAULT
	for type in classic quorum; do
		rm -f held runs proxy.out
		touch hold
		declare_work_queue "$type"
		start_servers
		spawn_proxy
		AMQP_URL=$through$past$vhost spawn caller rpc-call -q "$q" -l -f in --retry-time 5m
		await 60 test -s held
		"$1"
		rm -f hold
		expect_status 0 caller 180
		seq 2 2 2000 | cmp - caller.out
		[ "$1" != cut_caller ] || [ "$(grep -cx 500 runs)" -eq 1 ]
		end_spawned
	done
}

kill_server() { kill -KILL "$(cut -d ' ' -f 1 held)"; }
restart_broker() { "$broker" stop && "$broker" start 3>&-; }

# The request for 500 was confirmed long before, and its reply goes into the connection that is cut.
cut_caller() {
	await_log '^900$' runs
	pause_proxy
	rm hold
	await 60 is_settled "$q"
	kill -KILL "$proxy_pid"
}

# Repeats the requests of a line that is already printed, and of one whose reply is held.
duplicate_replies() {
	await_log '^900$' runs
	cut -d ' ' -f 2- held | jq -c '("1", "900") as $n |
		{payload: $n, properties: (.properties | {reply_to, correlation_id: (.correlation_id[:37] + $n)})}' |
		send -q "$q" -J
	await 60 eval '[ "$(grep -cxE "1|900" runs)" -eq 4 ]'
}

@test "the output is complete after a server is killed" { survives kill_server; }

@test "the output is complete after the caller's connection is cut" {
	need_control ctl
	survives cut_caller
}

@test "the output has no duplicated reply" { survives duplicate_replies; }

# bats test_tags=harm
@test "the output is complete after the broker restarts" {
	need_control stop start
	survives restart_broker
}

# bats test_tags=timing
@test "a purged request gives 75 under --idle-timeout, and is alone in the reject file" {
	mkfifo pipe
	for type in classic quorum; do
		declare_work_queue "$type"
		spawn caller rpc-call -q "$q" -l -f pipe --idle-timeout 15 --reject-file "$type"
		{ echo 0 && await_depth 10 1 "$q" >&2 && queue purge "$q" >&2 && cat in; } >pipe
		start_servers
		expect_status 75 caller
		seq 2 2 2000 | cmp - caller.out
		[ "$(<"$type")" = 0 ]
		grep "for 15 s; the oldest unanswered request is line 1 ('0')" caller.err
	done
}

# Runs the batch, and ends it early in a random way out of the first so many.
interrupt_batch() { # WAYS OPTION...
	local ways=(INT TERM HUP limit KILL) ms=$((1 + RANDOM % 500)) way limit=()
	way=${ways[RANDOM % $1]}
	[ "$way" != limit ] || limit=(-W "${ms}ms")
	if ((RANDOM % 3 == 0)); then touch hold; fi
	[ "$way" != KILL ] || ms=$((3 * ms))
	echo "$way after $ms ms: $(tr -d '\n' <state | cut -c -140)"
	spawn caller sh -c 'exec rpc-call "$@" >>results' sh "${@:2}" --window $((1 << RANDOM % 7)) "${limit[@]}"
	[ "$way" = limit ] || { sleep "$((ms / 1000)).$(printf %03d $((ms % 1000)))" && kill -"$way" "$caller_pid"; } ||
		gone "$caller_pid"
	await_end "$caller_pid"
	rm -f hold
}

finish_batch_after() { # WAYS
	declare_work_queue classic
	FAIL_EVERY=7 start_servers
	seq 2000 >in
	: >state
	options=(-q "$q" -l -f in --checkpoint state --reject-file failed)
	RANDOM=$RMQ_SEED
	for _ in {1..12}; do interrupt_batch "$1" "${options[@]}"; done
	run -1 sh -c 'exec rpc-call "$@" >>results' sh "${options[@]}"
	[ "$(jq .failed state)" -eq 285 ]
}

@test "after signals and -W, a checkpointed batch has the output and the reject file of one run" {
	finish_batch_after 4
	seq 2 2 4000 | cmp - results
	seq 7 7 2000 | cmp - failed
}

@test "after SIGKILL too, a checkpointed batch lacks no result" {
	finish_batch_after 5
	run -1 grep -vxFf results <(seq 2 2 4000)
	run -1 grep -vxFf failed <(seq 7 7 2000)
}

@test "after Ctrl-C or -W at a random moment, each line has succeeded or is rejected, and a second run finishes" {
	declare_work_queue classic
	FAIL_EVERY=7 start_servers
	RANDOM=$RMQ_SEED
	for round in {1..20}; do
		ms=$((1 + RANDOM % 700)) options=(--window $((1 << RANDOM % 9)) --reject-file "failed$round")
		((RANDOM % 2)) || options+=(--unordered)
		((round % 2)) || options+=(-W "${ms}ms")
		if ((RANDOM % 2)); then touch hold; fi
		echo "after $ms ms: ${options[*]}"
		spawn caller rpc-call -q "$q" -l -f in --tag -F '%{x-exit-status}\n' "${options[@]}"
		await 10 test -e "failed$round"
		((round % 2 == 0)) || { sleep "$(printf 0.%03d "$ms")" && kill -INT "$caller_pid"; } || gone "$caller_pid"
		await_end "$caller_pid"
		rm -f hold
		sed -n 's/\t0$//p' caller.out | sort -n - "failed$round" | cmp - in
	done
	run -1 rpc-call -q "$q" -l -f failed20 --reject-file left
	sort -n left | cmp - <(seq 7 7 1000)
}
