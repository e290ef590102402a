# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# --rate of those who take messages out of a queue: never faster, and nothing is lost or forgotten for it.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=rate_$BATS_TEST_NUMBER
	queue declare "$q"
	seq 3 | send -q "$q" -l
}

teardown() { end_spawned; }

# The first goes at once, each other one a second after the one before.
takes_two_seconds() { # COMMAND...
	local begin
	begin=$(date +%s%N)
	"$@" || return
	[ $((($(date +%s%N) - begin) / 1000000)) -ge 1950 ]
}

@test "move" {
	queue declare "$q.to"
	takes_two_seconds move --rate 1/s "$q" "$q.to"
	receive -q "$q.to" --until-empty | cmp - <(seq 3)
}

@test "send sleeps while the rest of a record that is too long is to come" {
	mkfifo in
	# shellcheck disable=SC2016
	spawn sender sh -c 'exec send -q "$1" -l --rate 1 --max-message 5 --on-error=skip --reject-file rejects <in' sh "$q"
	exec 5>in
	printf 'one\nmuch-longer' >&5
	await_depth 5 4 "$q"
	await 5 test -s rejects
	sleep 1 # the next one may go
	# shellcheck disable=SC2154
	sleeps "$sender_pid"
	exec 5>&-
	expect_status 65 sender
	[ "$(cat rejects)" = much-longer ]
}

@test "receive" {
	takes_two_seconds receive -q "$q" --rate 1 --until-empty >got
	seq 3 | cmp - got
}

@test "worker, though more could run at once" {
	takes_two_seconds worker -q "$q" --rate 1 -P 3 -c 3 sh -c 'cat; echo' >got
	sort got | cmp - <(seq 3)
}
