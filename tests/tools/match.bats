# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The matcher, --judge and --transform, as move and receive use them.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=match_$BATS_TEST_NUMBER
	body='{"id":"c17"}'
	send -q "$q" -H region=eu -H n:int=5 -H type=a "$body"
}

peek() { receive --peek -q "$q" "$@"; }

@test "an invalid glob is refused, as its negation would select every message" {
	send -q "$q" '[main-1] started'
	run -64 move --discard --filter 'body!~[main-1]*' "$q"
	[[ $output == *'not a valid glob (range out of order in character class); write \[ for a literal bracket'* ]]
	[ "$(peek --filter 'body~\[main-1]*')" = '[main-1] started' ]
	[ "$(depth "$q")" -eq 2 ]
}

@test "an invalid glob for names is refused" {
	for command in "move --unset [z-a] $q $q.to" "worker -q $q --forward $q.to --unset [z-a] cat" 'queue list [z-a]' \
		'exchange list [z-a]' 'fleet --select queue=[z-a] prod'; do
		read -ra words <<<"$command"
		run -64 "${words[@]}"
		[[ $output == *'[z-a]: not a valid glob'* ]]
	done
}

@test "move --discard deletes only what the filter selects" {
	move --discard --filter 'region != eu' "$q"
	move --discard --filter 'body!~*c17*' "$q"
	run -64 move --discard --filter 'region !== eu' "$q"
	[ "$(peek --filter 'n>3' --filter region==eu --filter .id=c17)" = "$body" ]
	move --discard --filter 'n>3' --filter region==eu --filter .id=c17 "$q"
	[ "$(depth "$q")" -eq 0 ]
}

@test "a message that cannot be tested stays, with one warning for each cause" {
	printf '%s\n' text text '{"id":"17"}' | send -q "$q" -l
	run -0 move --discard --filter '.id != 17' "$q"
	[ "${lines[0]}" = "move: warning: skipping messages in which the body is not JSON, so '.id' cannot be tested; add --filter . to exclude such messages and compressed ones" ]
	[ "${lines[1]}" = "move: warning: skipping messages in which '.id' is a string, which cannot be compared with 17" ]
	await_depth 10 3 "$q"
}

@test "a property that hides a header gets a warning" {
	run -0 peek --filter type=a
	[ "$output" = "receive: warning: 'type' refers to the property, which hides a header of that name; for the header use header:type" ]
	run -0 peek --filter header:type=a
	[ "$output" = "$body" ]
}

@test "commands have quoted words, but no shell" {
	[ "$(peek --judge 'grep -q "c17"' --transform "sed 's/c17/a b/'")" = '{"id":"a b"}' ]
	run -64 peek --transform 'cat | cat'
	[[ $output == *"runs without a shell; for a pipeline use sh -c '...'"* ]]
	run -64 peek --judge "grep 'a"
	[[ $output == *'a word that starts with a quote must end with it'* ]]
}

@test "a transform's output is complete, even if a child writes it later" {
	[ "$(peek --transform "sh -c '(sleep 0.2; seq 100000) &'" --raw | cksum)" = "$(seq 100000 | cksum)" ]
}

# bats test_tags=slow
@test "commands are limited in time and output, and the message stays" {
	run -70 move --discard --judge 'sleep 600' --command-timeout 0.2 "$q"
	[[ $output == *'cannot judge a message: sleep did not finish within 0.2 s (--command-timeout)'* ]]
	run -65 peek --transform yes
	[[ $output == *'cannot transform a message: yes printed more than 128 MiB'* ]]
	[ "$(peek)" = "$body" ]
}

@test "a name that may be a mistyped path selects only messages that have such a header" {
	send -q "$q" -H payload.no=c18 other
	run -0 move --discard --filter 'payload.no!=c17' "$q"
	[ "${lines[0]}" = "move: warning: skipping messages in which there is no field 'payload.no'; write a path into the body like .items[0].id, and an unusual name as header:\"NAME\" or .\"NAME\"" ]
	[ "$(peek --filter 'region: eu' 2>&1)" = "$body" ]
	await_depth 10 1 "$q"
}

@test "a transform without output fails, unless the body is empty" {
	run -65 timeout --foreground 60 receive -q "$q" -c 1 --transform true # the end of -W would give 65 too
	[ "$output" = 'receive: cannot transform a message: the command printed nothing' ]
	[ "$(receive -q "$q" -c 1 -W 60)" = "$body" ]
	send -q "$q" ''
	receive -q "$q" -c 1 -W 60 --transform true
}
