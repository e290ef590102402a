# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The peak memory of the release build under a limit of 64 MiB, when a peer stalls halfway through 160 MB.
# Linux does not enforce ulimit -m, so the cases can see how much is used.
# bats file_tags=slow,weekly

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	build_plain send receive move queue bench-timed
}

setup() { cd "$BATS_TEST_TMPDIR" || return; }

teardown() {
	end_spawned
	drop source target
	rm -f sent
}

limited() { (ulimit -m 65536 && exec "$PLAIN/bench/timed" used "$@"); } # COMMAND...
stall_broker() { spawn_proxy --stall "60.40@$((count / 2)):4"; }
stalled_reader() { head -c 80000000 && sleep 4 && cat; }
fill_source() { send -l -q source -f sent "$@"; } # OPTION...
has_all() { await_depth 10 "$count" "$1" && receive -q "$1" -c "$count" | cmp - sent; } # QUEUE

# Runs a row with bodies of 100 kB and 1 MB.
expect_low_peak() { # FUNCTION
	local size count kib code
	for size in 100000 1000000; do
		count=$((160000000 / size))
		/usr/bin/python3 -S -c "for n in range($count): print(f'{n:04}'.ljust($size))" >sent
		queue declare target
		"$1"
		read -r _ _ kib code <used
		echo "bodies of $size bytes: status $code, $((kib / 1024)) MiB"
		[ "$code" -eq 0 ]
		[ "$kib" -lt $((56 * 1024)) ]
		run ! holds 1 source target
		end_spawned
		drop source target
	done
}

send_file() {
	stall_broker
	limited send -u "$through$vhost" -l -q target -f sent
	has_all target
}

send_pipe() {
	stall_broker
	limited send -u "$through$vhost" -l -q target --reject-file rejected < <(cat sent)
	[ ! -s rejected ]
	has_all target
}

receive_all() {
	fill_source
	limited receive -q source -c "$count" | stalled_reader | cmp - sent
}

peek_all() {
	fill_source
	limited receive -q source --peek --until-empty | stalled_reader | cmp - sent
	has_all source
}

move_stalled() {
	fill_source
	stall_broker
	limited move --target-url "$through$vhost" source target
	has_all target
}

move_slowly() {
	fill_source --queue-type quorum
	limited move --rate $((count / 10)) source target
	has_all target
}

# The copies that were unconfirmed at the cut can arrive twice.
move_through_outage() {
	fill_source
	spawn_proxy --outage "60.40@$((count / 2)):4"
	limited move --target-url "$through$vhost" source target
	receive -q target --until-empty | LC_ALL=C sort -u | cmp - sent
}

@test "send -l from a file, with a stalled broker" { expect_low_peak send_file; }
@test "send -l from a pipe with a reject file, with a stalled broker" { expect_low_peak send_pipe; }
@test "receive with a stalled reader" { expect_low_peak receive_all; }
@test "a peek with a stalled reader" { expect_low_peak peek_all; }
@test "move with a stalled target" { expect_low_peak move_stalled; }
@test "move --rate from a quorum queue" { expect_low_peak move_slowly; }
@test "move while its target is away" { expect_low_peak move_through_outage; }
