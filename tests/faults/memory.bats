# SPDX-License-Identifier: MIT
# Each allocation of each program is refused once: 71 and one line, or as if nothing had been. Nothing hangs or is lost.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

# Sanitizers allocate as well and are not to be preloaded over, so the programs are built as README.md builds them.
setup_file() {
	new_vhost
	export REFUSE=$BATS_FILE_TMPDIR/fail_malloc.so
	"${CC:-cc}" -O1 -shared -fPIC -o "$REFUSE" "$tests/preload/fail_malloc.c" 2>/dev/null || return 0
	build_plain send receive work-publish worker emit-log receive-logs move queue rpc-call expect spool sandbox
	for queue in from to served; do declare_queue "$queue"; done
	yes message | head -n 2000 | send -q from -l
}

teardown() { end_spawned; }
teardown_file() { drop from to served echoed lines tasks; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	[ -e "$REFUSE" ] || skip "nothing can be preloaded here"
	LD_PRELOAD=$REFUSE FAIL_AT=1 run cat /dev/null
	[[ $output != *'cannot be preloaded'* ]] || skip "nothing can be preloaded here"
}

refuse() { # OPTION... -- COMMAND
	run /usr/bin/python3 "$tests/faults/memory.py" "$REFUSE" 300 "$@"
	[ "$status" -eq 0 ] || { echo "$output"; return 1; }
	echo "# $BATS_TEST_DESCRIPTION: runs, as ever, lines: $output" >&3
	read -r runs unharmed printed <<<"$output"
	[ "$runs" -gt 20 ]
}

@test "send" {
	refuse -- send -q one -u "$AMQP_URL" -H 'a:json={"b":[1,{"c":3}]}' hello
	[ "$(depth one)" -ge "$unharmed" ]
	refuse -i $'x\ny\n' -- send -q lines -l
	[ "$(depth lines)" -ge $((2 * unharmed)) ]
}

@test "each line that a sender has read is in the queue or in a backup" {
	local n status
	for n in $(seq 300); do
		status=0
		printf '%s\n' "$n.a" "$n.b" |
			XDG_STATE_HOME=$PWD LD_PRELOAD=$REFUSE FAIL_AT=$n send -q saved -l 2>said || status=$?
		[ "$status" -ne 99 ] || break
		if grep -q 'cannot send line' said; then printf '%s\n' "$n.a" "$n.b" >>taken; fi
	done
	[ -s taken ]
	{ receive -q saved --until-empty && cat rmq-tools/*; } >found
	run -1 grep -vxFf found taken
}

@test "send -J" {
	refuse -i '{"payload":"x","properties":{"headers":{"a":{"$int8":1},"t":{"$table":[["a",1]]}}}}' -- send -q json -J
	[ "$(depth json)" -ge "$unharmed" ]
}

@test "work-publish and emit-log" {
	refuse -- work-publish -q tasks hello
	[ "$(depth tasks)" -ge "$unharmed" ]
	refuse -- emit_log_topic a.b hello
}

@test "a spool has whole messages, and keeps what cannot be sent" {
	mkdir -p kept/new
	: >kept/new/0 # nothing is sent before others that wait
	refuse -o 69 -- send --spool kept -q spooled hello
	rm kept/new/0
	stored=$(find kept/new -type f | wc -l)
	[ "$stored" -ge "$unharmed" ]
	for at in $(seq 0 15 300); do
		LD_PRELOAD=$REFUSE FAIL_AT=$at timeout 30 "$RMQ_BIN/spool" flush kept || true
	done
	spool flush kept
	[ "$(depth spooled)" -ge "$stored" ]
}

@test "sandbox: a lack of memory is not blamed on the definitions" {
	echo '{"queues": [{"name": "longer than the buffer that the parser starts with"}, {}]}' >in.json
	for ((at = 1; ; at++)); do
		run env LD_PRELOAD="$REFUSE" FAIL_AT=$at "$RMQ_BIN/sandbox" --definitions in.json true
		[ "$status" -ne 99 ] || break
		[[ $status -eq 71 || $output == *'entry 2 of "queues" lacks'* || $output == 'sandbox: out of memory' ]] ||
			{ echo "$at: $status $output"; false; }
	done
	[ "$at" -gt 10 ]
}

@test "receive: what is not printed is still there" {
	before=$(depth from)
	refuse -- receive -q from -J -c 1
	await 10 holds $((before - printed)) from
}

# bats test_tags=timing
@test "receive-logs" {
	refuse -- receive_logs -W 1
}

@test "expect" {
	spawn orders emit_log -e amq.fanout -H n:int=5 --rate 100 -l -f <(yes '{"total":42}')
	refuse -- expect -e amq.fanout -H n=5 --body-json .total=42
}

@test "move: nothing is lost on the way" {
	before=$(($(depth from) + $(depth to)))
	refuse -- move -c 1 from to
	await 10 holds "$before" from to
}

@test "worker ends, also where it cannot subscribe" {
	refuse -o 1 -- worker -q from -c 1 -- true
}

@test "worker --dead-letter=broker: a failed job stays, or is dead-lettered" {
	declare_queue rejected
	queue declare rejecting --dead-letter-exchange= --dead-letter-routing-key rejected
	seq 700 | work-publish -q rejecting -l
	refuse -o 1 -- worker -q rejecting --dead-letter=broker --attempts 1 --max-jobs 1 -- false
	await 10 holds 700 rejecting rejected
}

@test "worker --forward-lines: a job is acknowledged only with its whole output" {
	declare_queue forwarded
	seq 700 | work-publish -q staged -l -H a=b
	refuse -o 1 -- worker -q staged -c 1 --forward-lines forwarded -- sed 's/.*/&a\n&b/'
	[ "$(depth forwarded)" -ge $((2 * unharmed)) ]
	await_consumers 10 0 staged
	receive -q staged --until-empty | sed 's/.*/&a\n&b/' >left
	diff <(seq 700 | sed 's/.*/&a\n&b/' | sort) <(receive -q forwarded --until-empty | sort -u - left)
}

# bats test_tags=timing
@test "queue and rpc-call" {
	refuse -- queue stat from
	refuse -s 75 -- rpc-call -q served -W 1 x
}

@test "rpc-call -l" {
	spawn server worker --reply -q echoed -- cat
	await_consumers 10 1 echoed
	refuse -i $'x\ny\n' -- rpc-call -q echoed -l --tag
	[ "$printed" -ge $((2 * unharmed)) ]
}

@test "rpc-call with one reply, and with --from" {
	spawn server worker --reply -q named -H host=a -- cat
	await_consumers 10 1 named
	refuse -- rpc-call -q named x
	refuse -- rpc-call -q named --from a --tag x
	[ "$printed" -ge "$unharmed" ]
}
