# SPDX-License-Identifier: MIT
# send --pace: messages go out again as they came.
# bats file_tags=slow

# Assigned by spawn and expected by bats.
# shellcheck disable=SC2154

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_pace_$BATS_TEST_NUMBER
	declare_queue "$q"
}
teardown() { end_spawned; }

# One envelope for each time, in seconds after some noon; "-": without a time.
envelopes() { # SECS...
	local secs n=0
	for secs; do
		n=$((n + 1))
		if [ "$secs" = - ]; then
			echo "{\"routing_key\": \"$q\", \"payload\": \"$n\"}"
		else
			echo "{\"routing_key\": \"$q\", \"payload\": \"$n\", \"received_at\": $(awk "BEGIN { printf \"%.3f\", 1795417200 + $secs }")}"
		fi
	done
}


@test "what receive-logs kept goes out as it came" {
	spawn logs receive_logs_topic -J --timestamps --chat=always -c 3 'pace.#'
	await_log 'Waiting for logs' logs.out
	emit_log_topic pace.a one
	emit_log_topic pace.a two
	sleep 1
	emit_log_topic pace.b three
	expect_status 0 logs
	grep received_at logs.out >incident
	mapfile -t at < <(sed 's/.*"received_at":\([0-9]*\)\.\([0-9]*\),.*/\1\2/' incident)
	distance=$((at[2] - at[0]))
	[ "$distance" -ge 1000 ]
	[ "${at[0]}" -le "${at[1]}" ]
	begin=$(now_ms)
	run -0 send -J -f incident -q "$q" --pace 2x
	[ $(($(now_ms) - begin)) -ge $((distance / 2 - 1)) ]
	peer get "$q" 3 | tr '\n' ' ' | grep -qx 'one two three '
}

@test "as fast as wished, and in order" {
	envelopes 0 3600 - 7200 7000 7200 >file
	run -0 send -J -f file --pace 100000x
	peer get "$q" 6 | cmp - <(seq 6)
	envelopes 0 0.4 >file
	begin=$(now_ms)
	run -0 send -J -f file --pace 0.5
	[ $(($(now_ms) - begin)) -ge 800 ]
}

@test "a property tells the time where nothing else does" {
	for secs in 0 1; do
		echo "{\"routing_key\": \"$q\", \"payload\": \"x\", \"properties\": {\"timestamp\": $((1795417200 + secs))}}"
	done >file
	begin=$(now_ms)
	run -0 send -J -f file --pace 1x
	[ $(($(now_ms) - begin)) -ge 1000 ]
}

# bats test_tags=timing
@test "a pause is longer than a heartbeat and a time limit, and the connection stays" {
	envelopes 0 6 >file
	run -0 send -J -f file --pace 1x --heartbeat 1 -W 3 -v
	[[ $output != *'; connecting again'* && $output != *reconnected* ]]
	[ "$(depth "$q")" -eq 2 ]
}

@test "interrupted in a pause, the next run goes on behind it" {
	envelopes 0 - 86400 - >file
	spawn sender send -J -f file --pace 1x --checkpoint state
	await_depth 10 2 "$q"
	await 10 grep -q '"records": 2,' state
	run -78 send -J -f file --pace 1x --checkpoint state
	[ "$output" = "send: cannot resume 'file' from checkpoint 'state': another process is using the checkpoint" ]
	kill -KILL "$sender_pid"
	wait "$sender_pid" || true
	spawn sender send -J -f file --pace 1x --checkpoint state
	expect_status 0 sender
	peer get "$q" 4 | cmp - <(seq 4)
	envelopes 0 86400 >file
	spawn sender send -J -f file --pace 1x
	await_depth 10 1 "$q"
	kill "$sender_pid"
	expect_status 143 sender
}

@test "a record that is wrong is told in its turn" {
	envelopes 0 0.1 >file
	echo '{"payload": "x", "received_at": "noon"}' >>file
	run -65 send -J -f file --pace 1x
	[ "${lines[0]}" = "send: cannot send line 3 of file: received_at takes seconds since 1970" ]
	[ "$(depth "$q")" -eq 2 ]
}
