# shellcheck shell=bash disable=SC2034,SC2154,SC2016 # variables of the tests and of broker.bash; other shells' code
# SPDX-License-Identifier: MIT
# What the tests of the worker share.

unlimited='^worker: warning: failed messages return to their queue without limit: '

# Enters the case's directory, and names $queue after the file and the case.
setup_case() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=$(basename "$BATS_TEST_FILENAME" .bats)
	queue=${queue#worker_}_$BATS_TEST_NUMBER
	export XDG_CONFIG_HOME=$PWD
	touch log
}

# Jobs wait until ./go exists, or while ./gate does.
teardown_case() {
	touch go
	rm -f gate
	end_spawned
	[ -z "${guest_url:-}" ] || delete_guest "rmq-test-$queue"
}

# ./job serves as a command and as a resident handler. It notes each body in ./started, and acts on its suffix.
write_suffix_job() {
	touch started gate
	cat >job <<-'END'
		#!/bin/sh
		handle() {
			echo "$1" >>started
			case $1 in
			*long) while [ -e gate ]; do sleep 0.1; done ;;
			*crash) kill -KILL $$ ;;
			*=*) return "${1#*=}" ;;
			esac
		}
		while read -r first envelope || [ -n "$first" ]; do
			[ -n "$envelope" ] || { handle "$first" && continue; exit; }
			body=${envelope##*\"payload\":\"}
			handle "${body%%\"*}"
			echo "$first $?" >&3
		done
	END
	chmod +x job
}

# A script whose child does the work, until there is a file "go".
write_job() {
	cat >child <<-'END'
		#!/bin/sh
		echo $$ >>children
		until [ -e go ] || [ ! -e child ]; do sleep 0.05; done
		echo end >>ends
	END
	printf '#!/bin/sh\n./child\nexit $?\n' >job
	chmod +x job child
}

# ./linger keeps its standard output open until ./go exists.  ./reaped PID returns once the worker has seen that exit.
write_waiters() {
	printf '#!/bin/sh\nuntil [ -e go ] || [ ! -e linger ]; do sleep 0.05; done\n' >linger
	printf '#!/bin/sh\nwhile kill -0 "$1" 2>/dev/null; do sleep 0.02; done\n' >reaped
	chmod +x linger reaped
}

have_started() { [ "$(grep -c -e "$2" started)" -eq "$1" ]; } # N PATTERN
has_lines() { [ -e "$2" ] && [ "$(wc -l <"$2")" -ge "$1" ]; } # N FILE
has_run() { has_lines "$1" log; }                             # TIMES

stop_worker() { # [NAME]
	local pid=${1:-w}_pid
	kill -TERM "${!pid}"
	expect_status 0 "${1:-w}"
}

# Sets $url for a user with these permissions.
restrict() { # CONFIGURE WRITE READ
	need_control ctl
	manage_user add_user "rmq-test-$queue" secret || true
	permit "rmq-test-$queue" "$@"
	url=amqp://rmq-test-$queue:secret@${AMQP_URL##*@}
}

# Takes the first message of the quorum queue, and prints how often it had been requeued.
requeues() {
	peer get-json "$queue" >message
	json 'max(it.get("headers", {}).get(f"x-{name}-count", 0) for name in ("acquired", "delivery"))' message
}
