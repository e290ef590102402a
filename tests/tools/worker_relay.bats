#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What resident handlers print while their worker forwards, and its standard output is a pipe.
# shellcheck disable=SC2016,SC2030,SC2031 # words for another shell; each case has its own variables
# bats file_tags=anybroker

bats_require_minimum_version 1.5.0
load ../broker
load worker

setup_file() { new_vhost; }
teardown() { teardown_case; }

setup() {
	setup_case
	next=$queue.next
	write_waiters
}

stage() { worker -q "$queue" --forward "$next" --until-empty -W 60 "$@"; } # OPTION... -- COMMAND...

# ./handler runs its words at the start, prints each request's id, and says goodbye at the end of its input.
write_handler() { # WORDS
	printf '%s\n' '#!/usr/bin/env bash' "$1" \
		'while read -r id _; do echo "$id"; echo "$id 0 result" >&3; done' 'echo bye' >handler
	chmod +x handler
}

@test "the child of a resident handler does not keep the next stage from ending" {
	write_handler './linger 2>&- 3>&- &'
	put a b
	stage --resident -- ./handler 2>err | tee printed |
		worker -q "$next" --until-eof -W 60 -- sh -c 'cat; echo' >results
	grep -qF "a background process of a handler keeps its standard output open, and what it writes later is lost; \
detach a daemon with '( task ) >/dev/null 2>&1 &'" err
	[ "$(xargs <printed), $(xargs <results)" = '1 2 bye, result result' ]
}

@test "a pipe gets all that resident handlers write, in whole lines, and its reader's exit fails no job" {
	write_handler 'seq -f %099g 5000 | while read -r line; do echo "$line"; done'
	put a b c d
	stage --resident -P 2 -- ./handler | cat >printed
	[ "$(grep -cxE '[0-9]{99}' printed) $(grep -cx bye printed) $(wc -l <printed)" = '10000 2 10006' ]
	put a b c d
	{ stage --resident -- ./handler; echo $? >status; } | true
	[ "$(<status) $(depth "$next") $(depth "$queue")" = '0 8 0' ]
}

@test "a pipe gets a handler's bytes unchanged, also from a process that writes after the handler's exit" {
	write_handler 'printf "%070000d\0" 0; exec > >(exec 3>&-; sort -r; ./reaped $$; printf late)'
	put a
	stage --resident -P 2 -- ./handler 2>err | cat >printed
	[ "$(tr -d 0 <printed | tr '\0' @ | grep -o -e @ -e late -e bye | sort | xargs)" = '@ @ bye bye late late' ]
	[ "$(wc -c <printed) $(grep -c warning err)" = '140020 0' ]
}

# The handler's output is more than the pipe to the reader holds, but the handler itself can finish.
spawn_with_unread_handler() {
	write_handler 'trap "echo >>log" EXIT; seq -f %099g 1000'
	put a
	mkfifo pipe
	spawn reader sh -c 'exec <pipe; ./linger; cat'
	spawn w sh -c 'exec "$@" >pipe' sh worker -q "$queue" --forward "$next" --resident -c 1 -- ./handler
	await 10 has_run 1
	await_consumers 10 0 "$queue"
}

# bats test_tags=slow
@test "a worker waits for a slow reader of its handlers' output beyond the time limits of its end" {
	spawn_with_unread_handler
	run ! strictly await_end "$w_pid" 12
	touch go
	expect_status 0 w
	expect_status 0 reader
	[ "$(wc -l <reader.out)" = 1002 ]
}

@test "a signal ends the wait for the reader of the handlers' output, with a warning" {
	spawn_with_unread_handler
	until gone "$w_pid"; do signal_again TERM "$w_pid" || break; done
	grep -qF "warning: dropping the rest of the handlers' output, which its reader has not taken" w.err
}
