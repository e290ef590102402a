#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Runs each row of the manual's tables of permissions, as a user who has exactly those.  A case is named like the first
# cell of its row, without markup.  A command that would wait for something it may not see fails at its -W.
# shellcheck disable=SC2030,SC2031 # each case has its own variables
# bats file_tags=slow,oldbroker

bats_require_minimum_version 1.5.0
load ../broker

user=rmq-test-permissions_table
senders='send, work-publish, rpc-call, emit-log, spool'
consumers='receive, worker'
listeners='receive-logs, receive -e, worker -e, expect -e'

setup_file() {
	new_vhost
	if [ -n "$VHOST" ]; then add_guest $user '' '' ''; fi
}

teardown_file() { [ -z "${guest_url:-}" ] || delete_guest $user; }

setup() {
	need_control ctl vhosts
	[[ $(peer version) != @(4.2.6|4.3.0) ]] || skip "this broker needs the configure permission for every lookup"
	cd "$BATS_TEST_TMPDIR" || return
	queue=queue$BATS_TEST_NUMBER
	exchange=amq.default
	key=key$BATS_TEST_NUMBER
	row=$BATS_TEST_DESCRIPTION
}

teardown() { end_spawned; }

# Prints each row as USE|READ|WRITE|CONFIGURE.
rows() {
	sed -n '/^## Permissions/,/^## /p' "${tests:?}/../docs/configuration.md" | grep '^| ' | grep -v '^| Use |' |
		sed -E 's/^\| //; s/ \|$//; s/ \| /|/g; s/\[([^]]*)\]\([^)]*\)/\1/g' |
		awk -F '|' -v OFS='|' '{ gsub(/`/, "", $1); print }'
}

# Prints a regular expression for the names that these rows have as code in a column.
pattern() { # COLUMN ROW...
	local use
	for use in "${@:2}"; do rows | awk -F '|' -v use="$use" -v column="$1" '$1 == use { print $column }'; done |
		grep -o "\`[^\`]*\`" | tr -d '`' |
		sed "s/QUEUE/$queue/; s/EXCHANGE/$exchange/; s/KEY/$key/; s/\./[.]/g; s/\*/.*/; s/.*/^&\$/" | paste -s -d '|'
}

grant() { permit $user "$(pattern 4 "$@")" "$(pattern 3 "$@")" "$(pattern 2 "$@")"; } # ROW...

# Runs a command as the user, and checks its status.  A correct command says nothing on standard error.
quietly() { # COMMAND...
	as_user 0 "$@"
	[ -z "${stderr?}" ]
}

as_user() { # STATUS COMMAND...
	AMQP_URL=${guest_url:?} run "-$1" --separate-stderr "${@:2}"
	echo "$*: ${stderr?}"
}

# Since RabbitMQ 4.2.6, a passive declaration needs a permission on the name.
restricts_lookups() { printf '%s\n' 4.2.6 "$(peer version)" | sort -C -V; }

use_exchange() { # TYPE
	exchange=exchange$BATS_TEST_NUMBER
	exchange declare "$exchange" "$1"
}

# Leaves a message in $queue.source whose routing key is $key.
park_keyed() {
	use_exchange direct
	queue declare "$queue.source"
	queue bind "$queue.source" "$exchange" "$key"
	send -e "$exchange" -r "$key" job
	exchange=amq.default
}

# Lets a worker run a job that fails twice, which takes it through a retry queue to QUEUE.dead.
retries=(--attempts 2 --delays 100ms --hold 0)
fails_twice() { # [OPTION...]
	put job
	as_user 1 worker -q "$queue" "${retries[@]}" "$@" --until-done -W 60 sh -c 'echo "$AMQP_ATTEMPT"; false'
	[ "${lines[*]}" = '1 2' ]
	[[ $stderr != *waiting* && $stderr != *warning* ]]
	[ "$(get_pika "$queue.dead")" = job ]
}

@test "every row has a case, and every cell names its permissions" {
	diff <(rows | cut -d '|' -f 1) <(sed -n 's/^@test "\(.*\)" {$/\1/p' "$BATS_TEST_FILENAME" | tail -n +2)
	run -1 grep -v -e '^none$' -e '`' <(rows | cut -d '|' -f 2- | tr '|' '\n')
}

@test "send, work-publish, rpc-call, emit-log, spool" {
	queue declare "$queue"
	grant "$row"
	quietly send -q "$queue" -W 60 1
	quietly work-publish -q "$queue" -W 60 2
	work-publish -u amqp://127.0.0.1:1 --spool outgoing -q "$queue" 3
	quietly spool flush -W 60 outgoing
	[ "$(get_pika "$queue" 3 | xargs)" = '1 2 3' ]

	spawn server worker -q "$queue" --reply tr a-z A-Z
	await_consumers 60 1 "$queue"
	quietly rpc-call -q "$queue" -W 60 call
	[ "$output" = CALL ]

	use_exchange fanout
	queue declare "$queue.logs"
	queue bind "$queue.logs" "$exchange"
	grant "$row"
	quietly send -e "$exchange" -W 60 4
	quietly emit-log -e "$exchange" -W 60 5
	[ "$(get_pika "$queue.logs" 2 | xargs)" = '4 5' ]
}

@test "rpc-call -l" {
	queue declare "$queue"
	spawn server worker -q "$queue" --reply tr a-z A-Z
	await_consumers 60 1 "$queue"
	grant "$row"
	quietly rpc-call -q "$queue" -l -W 60 <<<$'a\nb'
	[ "${lines[*]}" = 'A B' ]
}

@test "--delay, --at" {
	queue declare "$queue"
	grant "$row"
	quietly send -q "$queue" --delay 1 -W 60 1
	use_exchange fanout
	queue bind "$queue" "$exchange"
	grant "$row"
	quietly send -e "$exchange" --at "@$(($(date +%s) + 3))" -W 60 2
	await_depth 60 2 "$queue"
}

@test "receive, worker" {
	worker --setup -q "$queue"
	put 1 2 3
	grant "$row"
	quietly receive -q "$queue" -c 1 -W 60
	[ "$output" = 1 ]
	quietly worker -q "$queue" -c 1 -W 60 cat
	[ "$output" = 2 ]
	as_user 1 worker -q "$queue" --attempts 1 --until-done -W 60 false
	[[ $stderr != *waiting* && $stderr != *warning* ]]
	[ "$(get_pika "$queue.dead")" = 3 ]

	spawn caller rpc-call -q "$queue" -W 60 call
	quietly worker -q "$queue" --reply -c 1 -W 60 tr a-z A-Z
	expect_status 0 caller
	[ "$(<caller.out)" = CALL ]
	quietly worker -q "$queue" --until-empty -W 60 cat
}

@test "receive-logs, receive -e, worker -e, expect -e" {
	use_exchange fanout
	grant "$row"
	spawn publisher sh -c 'while echo line; do sleep 0.1; done | emit-log -e "$0" -l --require-route=no' "$exchange"
	quietly receive-logs -e "$exchange" -c 1 -W 60
	[ "$output" = line ]
	quietly receive -e "$exchange" -c 1 -W 60
	[ "$output" = line ]
	quietly worker -e "$exchange" -c 1 -W 60 cat
	[ "$output" = line ]
	quietly expect -e "$exchange" --body line -W 60
}

@test "move" {
	fill "$queue" 2
	queue declare "$queue.target"
	grant "$row"
	quietly move -c 1 -W 60 "$queue" "$queue.target"
	use_exchange fanout
	queue bind "$queue.target" "$exchange"
	grant "$row"
	quietly move -e "$exchange" --until-done -W 60 "$queue"
	[ "$(get_pika "$queue.target" 2 | xargs)" = '1 2' ]
}

@test "worker --setup" {
	grant "$row"
	quietly worker --setup -q "$queue" --attempts 2 --delays 1m
	queue stat "$queue" "$queue.dead" "$queue.retry.1m"
}

@test "queue purge" {
	fill "$queue" 2
	grant "$row"
	quietly queue purge -W 60 "$queue"
	[ "$output" = 2 ]
}

@test "worker --attempts or --delays, to declare retry queues" {
	queue declare "$queue"
	grant "$consumers" "$row"
	fails_twice
}

@test "worker since RabbitMQ 4.2.6, to find and count its retry queues" {
	fill "$queue" 1
	if restricts_lookups; then
		grant "$consumers"
		spawn waiter worker -u "$guest_url" -q "$queue" --until-done true
		await_log "^worker: cannot count the delayed jobs of queue '$queue'; waiting [0-9]* s for any that return \
(to avoid that, grant the read permission on '$queue\.\*', even if there are no such queues)$" waiter.err
		kill "${waiter_pid:?}"
		expect_status 1 waiter
		put 1
	fi
	grant "$consumers" "$row"
	quietly worker -q "$queue" --until-done -W 60 cat
	[ "$output" = 1 ]
	worker --setup -q "$queue"
	quietly worker -q "$queue" --until-eof -W 60 cat </dev/null

	queue+=.classic
	worker --setup -q "$queue" "${retries[@]}" --retry-type=classic
	grant "$consumers" "$row"
	fails_twice
}

@test "worker --retry-type=classic" {
	worker --setup -q "$queue" "${retries[@]}" --retry-type=classic
	grant "$consumers" "$row"
	fails_twice --retry-type=classic
}

# Moves the message of park_keyed to $queue, as a user who may move it and has the permissions of the case's row.
move_keyed() {
	local target=$queue
	permit $user "$(pattern 4 "$row")" "$(pattern 3 move "$row")" \
		"$({ queue=$target.source pattern 2 move && pattern 2 "$row"; } | grep . | paste -s -d '|')"
	as_user 0 move -c 1 -W 60 "$queue.source" "$queue"
}

count_keyed() { receive -q "$queue" -c "$1" -W 60 -J | grep -c "\"routing_key\":\"$key\""; } # MESSAGES

@test "copies that keep their key" {
	queue declare "$queue"
	park_keyed
	move_keyed
	[ -z "$stderr" ]
	[ "$(count_keyed 1)" = 1 ]
}

@test "the same copies if QUEUE.rmq-return already exists; also any client that publishes a received copy to its exchange again" {
	queue declare "$queue"
	park_keyed
	move "$queue.source" "$queue"
	park_keyed
	move_keyed
	[ -z "$stderr" ]
	grant "$consumers" "$row"
	AMQP_URL=$guest_url peer republish "$queue"
	[ "$(count_keyed 2)" = 2 ]
}

@test "copies by name" {
	queue declare "$queue" --dead-letter-exchange amq.direct
	queue declare "$queue.dead"
	queue bind "$queue.dead" amq.direct "$key"
	park_keyed
	move_keyed
	worker -q "$queue" --exit-map 1=reject --max-jobs 1 -W 60 false
	await_depth 60 1 "$queue.dead"
}

@test "rpc-call --require-server since RabbitMQ 4.2.6" {
	queue declare "$queue"
	grant "$senders" "$row"
	as_user 69 rpc-call -q "$queue" --require-server -W 60 call
	[[ $stderr == *'it has no consumers; start the server first' ]]
	spawn server worker -q "$queue" --reply cat
	await_consumers 60 1 "$queue"
	quietly rpc-call -q "$queue" --require-server -W 60 call
	[ "$output" = call ]
}

@test "--delay or --at since RabbitMQ 4.2.6, to notice that the queue is missing" {
	grant '--delay, --at' "$row"
	as_user 67 send -q "$queue" --delay 1 -W 60 job
	queue declare "$queue"
	quietly send -q "$queue" --delay 1 -W 60 job
	await_depth 60 1 "$queue"
}

@test "expect -e or receive-logs without a key, to notice that the exchange is direct" {
	use_exchange direct
	grant "$listeners" "$row"
	as_user 64 expect -e "$exchange" --none -W 60
	[[ $stderr == *'a direct exchange has no patterns; name each routing key with -r' ]]
	as_user 64 receive-logs -e "$exchange" -W 60
	[[ $stderr == *'is a direct exchange, which has no wildcard: name the routing keys'* ]]
}
