# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# One kill of the broker for programs and options that need none of their own: all of them are at work when it comes,
# and each test counts what became of one. The broker must be one's own.
# bats file_tags=harm

bats_require_minimum_version 1.5.0
load ../broker

# Many short programs: a sanitizer's search for leaks takes a second at the end of each.
setup_file() {
	export ASAN_OPTIONS=detect_leaks=0
	new_vhost
	cd "$BATS_FILE_TMPDIR" || return
	if "$broker" can kill && "$broker" can start; then kill_in_the_middle; fi
}

setup() {
	need_control kill start
	cd "$BATS_FILE_TMPDIR" || return
}

teardown_file() {
	end_spawned
	if [ -n "${killed:-}" ]; then "$broker" start >/dev/null 3>&-; fi
}

kill_in_the_middle() {
	local -x BATS_TEST_TMPDIR=$PWD # for spawn
	listen
	touch changed
	export -f make_way change_exchanges
	spawn changes bash -c change_exchanges
	await 20 eval '[ "$(wc -l <changed)" -ge 6 ]'
	cp changed certain
	age_queues
	send_by_context
	spawn watcher expect --chat=always -e amq.topic --count 3000 --within 600
	await_log 'Waiting for messages' watcher.out
	log_with_severities
	await 20 all_begun
	killed=1
	"$broker" kill
	"$broker" start >/dev/null 3>&-
	killed=
	touch back
	expect_status 0 changes 60
	expect_status 0 sender 60
	expect_status 0 logger 60
	expect_status 75 watcher
}

listen() {
	local name
	exchange declare rest fanout
	exchange declare --alternate-exchange rest from direct
	exchange declare to fanout
	for name in to rest lines log; do queue declare --queue-type=quorum "$name"; done
	queue bind to to
	queue bind rest rest
	queue bind log amq.topic '#'
}

all_begun() {
	queue stat lines log | awk '$2 < 500 { exit 1 }'
}

# The numbers from 1 to 3000, the last ones when the broker is back: nobody is at the end before it is killed.
numbers() { # [FILTER...]
	seq 2500 | "${@:-cat}"
	await 120 test -e back
	seq 2501 3000 | "${@:-cat}"
}

# By an exchange of its own. Of three, one stays, one is unbound and one is deleted.
make_way() { # NUMBER
	exchange declare "by.$1" fanout && exchange bind to "by.$1" && exchange bind "by.$1" from "$1" || return
	case $(($1 % 3)) in
	1) exchange unbind "by.$1" from "$1" ;;
	2) exchange delete "by.$1" ;;
	esac
}

# A killed broker forgets what it answered in its last moments, to any client: then an exchange may be missing.
change_exchanges() {
	local n
	for ((n = 1; ; n++)); do
		make_way "$n" || case $? in 67 | 69 | 75) return 0 ;; *) return 1 ;; esac
		echo "$n" >>changed
		[ ! -e back ] || return 0
	done
}

# The password is asked for whenever there is a new connection.
send_by_context() {
	local login=${AMQP_URL##*://}
	login=${login%%@*}
	mkdir rmq-tools
	(umask 077 && cat >rmq-tools/config) <<-END
		url = amqp://127.0.0.1:1
		[here]
		url = amqp://${login%%:*}@${AMQP_URL##*@}
		password-command = ./password
	END
	printf '#!/bin/sh\necho >>asked\necho "%s"\n' "${login#*:}" >password
	chmod 700 password
	spawn sender env -u AMQP_URL XDG_CONFIG_HOME="$PWD" \
		send --context here -q lines -l -v --rate 2000 --retry-time 5m -f <(numbers 3>&-)
}

# The severities of user, 8 to 15, in turn.
log_with_severities() {
	spawn logger emit_log_topic -e amq.topic -l -v --rate 2000 --prio-prefix -p cron.info -t backup --id 17 \
		--retry-time 5m -f <(numbers awk '{ print "<" 8 + $1 % 8 ">" $1 }' 3>&-)
}

# Those that were not confirmed when the connection was lost are sent again.
at_most_twice() { # FILE
	[ "$(sort "$1" | uniq -c | awk '$1 > 2' | wc -l)" -eq 0 ]
}

@test "exchange: what ended with 0, but for the last moments, is in effect" {
	local n
	n=$(wc -l <certain)
	seq "$n" | sed 's/.*/{"exchange": "from", "routing_key": "&", "payload": "&"}/' | send -J
	receive -q to --until-empty | cmp - <(seq 3 3 "$n")
	receive -q rest --until-empty | cmp - <(seq "$n" | awk '$1 % 3')
	run -67 --separate-stderr exchange stat by.1 by.2 by.3
	[ "$output" = $'by.1\nby.3' ]
}

@test "send --context, with a password from a command: all lines arrive" {
	grep -q 'connecting again' sender.err
	[ "$(wc -l <asked)" -ge 2 ]
	receive -q lines --until-empty >got
	at_most_twice got
	sort -nu got | cmp - <(seq 3000)
}

@test "emit-log --prio-prefix: all lines arrive with their severity, and receive-logs --syslog prints them" {
	grep -q 'connecting again' logger.err
	receive_logs_topic -e amq.topic -q log --syslog --until-empty '#' >got
	sed -n "s/^<\([0-9]*\)>1 [^ ]* $(uname -n) backup 17 - - /\1 /p" got >seen
	[ "$(wc -l <seen)" -eq "$(wc -l <got)" ]
	at_most_twice seen
	sort -u seen | sort -n -k 2 | cmp - <(seq 3000 | awk '{ print 8 + $1 % 8, $1 }')
}

@test "expect: what came is not known, and the next one counts all" {
	[[ $(<watcher.err) == 'expect: the test is incomplete, as messages may have been missed: '* ]]
	seq 300 | expect -e amq.fanout --count 300 --within 60 -- send -e amq.fanout -l
}
