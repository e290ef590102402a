# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# A flush sends every message, oldest first, whatever its age and although senders add files while it lists them.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=order$BATS_TEST_NUMBER
	drop "$q"
}

# Saves the messages 1 to COUNT in the spool "kept", and sets file[N] to the path of message N.
save() { # COUNT
	for n in $(seq "$1"); do send -u amqp://127.0.0.1:1 --connect-timeout 1ms --spool kept -q "$q" "$n" 2>saved.err; done
	file=('' kept/new/*)
	[ "${#file[@]}" -eq $(($1 + 1)) ]
}

# The files appear too late for that listing of flush_beside_sender, and in time for the next.
missed_by() { mkdir "missed.$1" && mv "${@:2}" "missed.$1"; } # LISTING FILE...

flush_beside_sender() {
	"${CC:-cc}" -D_GNU_SOURCE -shared -fPIC -o late_files.so "${tests:?}/preload/late_files.c" -ldl
	ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0 LD_PRELOAD=$PWD/late_files.so spool flush kept
}

arrived() { receive -q "$q" --until-empty | xargs; }

@test "a flush keeps the order although each listing misses a file and has the next one" {
	save 13
	for n in 1 2 3 4 5; do missed_by $n "${file[2 * n]}" "${file[2 * n + 3]}"; done
	missed_by 6 "${file[12]}"
	flush_beside_sender
	[ "$(arrived)" = "$(seq 13 | xargs)" ]
}

@test "a message from before the clock was set back does not keep a flush listing beside a steady sender" {
	save 9
	mv "${file[1]}" kept/new/99991231T000000.000000-00000000
	for n in $(seq 8); do missed_by "$n" "${file[n + 1]}"; done
	flush_beside_sender
	order=$(arrived)
	[[ $order == *'1 '* ]]
	[ "${order/1 /}" = '2 3 4 5 6 7 8 9' ]
}

# bats test_tags=core
@test "a flush sends messages that have waited for years" {
	save 2
	touch -t 200001010000 "${file[1]}"
	mv "${file[1]}" kept/new/20000101T000000.000000-00000000
	spool flush kept
	[ "$(arrived)" = '1 2' ]
}
