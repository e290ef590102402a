# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# move, killed again and again: no message is lost, and few are there twice. With RMQ_SOAK=1 there
# are 100,000 messages.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

kills=5
window=100	# --prefetch

# Kill it as soon as the target has more than before: it has messages in its hands then.
kill_move() { # OPTION...
	local before
	read -r _ before _ < <(queue stat target)
	spawn mover move -p "$window" "$@" source target
	queue wait --messages $((before + 1)) target # unlike stat, it does not requeue the first message
	kill -KILL "$mover_pid" || return
	expect_status 137 mover
}

try() { # TYPE OPTION...
	local n=30000 twice
	[ -z "${RMQ_SOAK:-}" ] || n=100000
	cd "$BATS_TEST_TMPDIR" || return
	queue delete --force source
	queue delete --force target
	queue declare --queue-type="$1" source
	queue declare --queue-type="$1" target
	shift
	seq "$n" | send -q source -l -H old=1
	for ((i = 0; i < kills; i++)); do kill_move "$@"; done
	queue stat source target
	[ "$(depth source)" -gt 0 ]
	move -p "$window" "$@" source target
	queue wait --empty source
	receive -q target --until-empty -J >copies
	sed 's/.*"payload":"\([0-9]*\)".*/\1/' copies | sort -n >got
	uniq got | cmp - <(seq "$n")
	twice=$(($(wc -l <got) - n))
	echo "# $BATS_TEST_DESCRIPTION: $n messages, $kills kills, $twice twice" >&3
	[ "$twice" -le $((kills * window)) ]
}

@test "classic queues" { try classic; }

@test "quorum queues, and headers that change" {
	try quorum -H new=1 --unset old
	run -1 grep -v '"headers":{"new":"1"}' copies
}
