# SPDX-License-Identifier: MIT
# On a terminal, move --discard waits before it deletes with a filter or judge that seems to spare nothing.
# shellcheck disable=SC2030,SC2031,SC2154 # each case sets its own queue; variables of run and spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=countdown_$BATS_TEST_NUMBER
	warning='are selected; discarding starts in 5 seconds; to keep them, press Ctrl-C'
}

start_discard() { rm -f move.out && spawn_terminal move "echo \$\$ >pid; exec move $q --discard $*"; } # WORDS

# bats test_tags=timing
@test "a signal during the wait keeps every message" {
	need_steady_broker
	local type signal expected sample options
	while read -r type signal expected sample options; do
		q=${q}x
		queue declare --queue-type "$type" "$q"
		yes '{"test":false}' | head -n 150 | send -l -q "$q" -H env=prod
		start_discard "$options"
		await_log "warning: all $sample messages examined so far in queue '$q' $warning" move.out
		kill "-$signal" "$(cat pid)"
		expect_status "$expected" move
		grep -E 'discarded 0' move.out
		await_depth 60 150 "$q"
	done <<-'END'
		classic INT 254 100 --filter env!=Prod
		classic TERM 0 100 --filter env!=
		classic HUP 0 10 --filter .test --prefetch 10
		classic TERM 1 3 --filter .test -c 3
		classic INT 254 [0-9]* --judge 'echo false'
		quorum INT 254 100 --filter env!=Prod
		quorum INT 254 5 --judge true -c 5
	END
}

# bats test_tags=timing
@test "a signal before the warning keeps the selected messages too" {
	need_steady_broker
	fill "$q" 2
	start_discard "--judge \"sh -c 'grep -q 1 || { touch second; exec sleep 60; }'\""
	await 10 test -e second
	kill -TERM "$(cat pid)"
	expect_status 0 move
	await_depth 60 2 "$q"
}

# bats test_tags=timing
@test "a discard does not wait if it spares a message, selects few, keeps a file, or has no condition" {
	need_steady_broker
	local count left expected options
	while read -r count left expected options; do
		q=${q}x
		fill "$q" "$count"
		run "-$expected" on_terminal "move $q $options"
		[[ $output != *"$warning"* ]]
		await_depth 60 "$left" "$q"
	done <<-'END'
		9 1 0 --discard --filter body!=1
		7 1 0 --discard --filter body!=7
		9 1 0 --discard --judge 'grep -qv 2'
		9 9 0 --discard --filter .a!=1
		2 0 0 --discard --filter k=a
		9 7 0 --discard --filter k=a -c 2
		9 0 0 --discard --filter k=a --prefetch 2
		9 7 70 --discard --judge "sh -c 'grep -qv 3 || exit 2'"
		9 9 0 --discard --filter k=a --dry-run
		9 0 0 --discard=kept --filter k=a
		9 0 0 --discard
		9 0 0 --discard --filter k=a 2>errors
	END
	[ "$(cat errors)" = "move: discarded 9 messages of queue '$q'" ]
}

# bats test_tags=timing
@test "after one wait, which --timeout leaves out, the discard goes on" {
	need_steady_broker
	fill "$q" 300
	run -0 on_terminal "move $q --discard --filter body!=300 -W 4"
	[ "$(grep -c "all 100 messages .*$warning" <<<"$output")" -eq 1 ]
	await_depth 60 1 "$q"
}

# The cases run side by side, as each takes up to seven seconds.
# bats test_tags=timing
@test "messages that arrive during the wait stay queued, and --until-done exits with 0" {
	need_steady_broker
	local name
	fill "$q.few" 5
	fill "$q.many" 300
	fill "$q.quorum" 300 --queue-type quorum
	fill "$q.judged" 5
	for name in few many quorum; do
		spawn_terminal "$name" "move $q.$name --discard --filter k=a --until-done"
	done
	spawn_terminal judged "move $q.judged --discard --judge true --until-done"
	for name in many quorum few judged; do
		await_log "$warning" "$name.out"
		seq 7 | send -l -q "$q.$name" -H k=a
	done
	for name in few many quorum judged; do
		expect_status 0 "$name"
		await_depth 60 7 "$q.$name"
	done
}

# bats test_tags=slow,timing
@test "a message that arrives after the wait gives --until-done the status 1, as in a script" {
	need_steady_broker
	fill "$q" 4
	echo 'grep -qv 4 || { touch last; until [ -e go ]; do sleep 0.1; done; }' >judge
	start_discard "--filter k=a --judge 'sh judge' --prefetch 3 --until-done"
	await_log "$warning" move.out
	send -q "$q" -H k=a during
	await 60 test -e last
	send -q "$q" -H k=a after
	touch go
	expect_status 1 move
	await_depth 60 2 "$q"
}

# bats test_tags=timing
@test "--timeout ends the countdown, and what was selected is discarded" {
	need_steady_broker
	fill "$q" 5
	run -0 on_terminal "move $q --discard --filter k=a -W 1.9"
	[[ $output != *"$warning"* && $output == *'discarded 5'* ]]
}

# bats test_tags=slow
@test "the countdown ends with a slow judge, and with large bodies under a memory limit" {
	fill "$q" 3
	run -0 on_terminal "move $q --discard --judge 'sleep 1.5'"
	[[ $output != *"$warning"* && $output == *'discarded 3'* ]]
	for _ in {1..12}; do head -c 2000000 /dev/zero | send -q "$q" -H k=a -f -; done
	run -0 on_terminal "ulimit -m 16384; move $q --discard --filter k=a"
	[[ $output == *'discarded 12'* ]]
	[ "$(depth "$q")" -eq 0 ]
}

# bats test_tags=timing
@test "a lost connection starts an unfinished countdown again" {
	need_steady_broker
	fill "$q" 150 --queue-type quorum
	spawn_proxy --outage 60.30@2:3
	start_discard "-u $through$vhost --filter k=a"
	await_log "all 100 messages .*$warning" move.out
	kill -TERM "$(cat pid)"
	expect_status 0 move
	grep -i lost move.out
	await_depth 60 150 "$q"
}
