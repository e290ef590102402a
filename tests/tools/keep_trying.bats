#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# --keep-trying waits while an operator repairs a login, a certificate, a permission, a destination or a command.
# shellcheck disable=SC2016,SC2030,SC2031,SC2154 # code for other shells; each case has its own variables; run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=${VHOST}_$BATS_TEST_NUMBER
	url=amqp://rmq-test-$queue:secret@${AMQP_URL#*@}
	advice='; --keep-trying waits until that is resolved'
}

teardown() {
	end_spawned
	[ -z "${guest_url:-}" ] || delete_guest "rmq-test-$queue"
}

waits() { await_log "$2.*; still trying\$" "$1.err"; } # NAME PATTERN
allow() { permit "rmq-test-$queue" '.*' '.*' '.*'; }
drained() { receive -q "$queue" --until-empty | xargs; }
user() { need_control ctl && add_guest "rmq-test-$queue" "$@"; } # [CONFIGURE WRITE READ]

recovered() { # NAME CAUSES
	expect_status 0 "$1"
	[[ $(tail -n 1 "$1.err") == *': recovered: the connection is ready' ]]
	[ "$(wc -l <"$1.err")" = $(($2 + 1)) ]
}

# Its input is descriptor 7.
spawn_sender() { # COMMAND...
	mkfifo input
	spawn s sh -c 'exec "$@" <input' - "$@"
	exec 7>input
}

@test "an init script is awaited step by step, with one line for each cause" {
	need_control ctl
	queue declare "$queue"
	spawn r receive --keep-trying -u "$url" -q "$queue" -c 3
	spawn q queue wait --ready --keep-trying -u "$url"
	spawn_sender send --keep-trying -u "$url" -q "$queue" -l
	seq 3 >&7
	exec 7>&-
	for name in r q s; do waits $name 'Login was refused'; done
	guest_url=$url
	manage_user add_user "rmq-test-$queue" secret
	for name in r q s; do waits $name 'cannot open virtual host'; done
	permit "rmq-test-$queue" '' '' ''
	recovered q 2
	waits r 'cannot consume'
	waits s 'cannot publish'
	allow
	recovered r 3
	expect_status 0 s
	[ "$(grep -c 'still trying' s.err)" = 3 ]
	[ "$(xargs <r.out)" = '1 2 3' ]
}

# bats test_tags=slow
@test "a late permission lets a sender create its queue, and queue wait and a listener begin" {
	user '' '' ''
	spawn s send --keep-trying -W 5m -u "$url" -q "$queue" one
	spawn q queue wait --keep-trying -u "$url" "$queue"
	spawn r receive_logs --keep-trying -u "$url" --idle-timeout 0.1
	waits s 'cannot publish'
	waits r 'ACCESS_REFUSED'
	run -77 receive_logs --keep-trying -u "$url" -W 4
	[ ${#lines[@]} = 2 ] # although the queue's name changes
	allow
	for name in s q r; do expect_status 0 $name; done
	[ "$(drained)" = one ]
}

@test "a missing password file is awaited, and is the worker's status" {
	user '.*' '.*' '.*'
	put job
	spawn systemd /usr/bin/python3 -S "$tests/helpers/supervisor.py" socket
	await 10 test -S socket
	NOTIFY_SOCKET=$PWD/socket spawn w worker --keep-trying -u "${url/:secret/}" --password-file password -q "$queue" -c 1 true
	await_log "^STATUS=cannot read password file 'password'" systemd.out
	run -1 grep READY systemd.out
	(umask 077 && echo secret >new && mv new password)
	recovered w 1
	await_log READY systemd.out
}

# bats test_tags=slow
@test "a password that changes early is awaited by a reconnect, and by a worker's copy" {
	user '.*' '.*' '.*'
	worker --setup -q "$queue" --attempts 1
	install -m 600 /dev/stdin password <<<secret
	spawn w worker --keep-trying -u "${url/:secret/}" --password-file password -q "$queue" --attempts 1 grep good
	await_consumers 10 1 "$queue"
	manage_user change_password "rmq-test-$queue" other
	put bad
	waits w 'Login was refused'
	"$broker" ctl close_all_connections -p "$VHOST" test
	await_log 'password has probably been changed.*still trying' w.err
	echo other >password
	put good
	await_log '^good$' w.out
	await 60 holds 1 "$queue.dead"
}

@test "a copy does not wait for a password that only a restart can bring" {
	user '.*' '.*' '.*'
	spawn w worker --keep-trying -u "$url" -q "$queue" --attempts 1 grep good
	await_consumers 10 1 "$queue"
	manage_user change_password "rmq-test-$queue" other
	put bad
	expect_status 77 w
	grep -q '(restart the worker with the new password)$' w.err
	await_depth 60 1 "$queue"
	run -1 grep -e recovered -e 'still trying' w.err
}

@test "a missing CA file and an expired certificate are awaited, and never accepted" {
	"$broker" certs tls
	address=${AMQP_URL##*@}
	serve() { spawn tls socat -d -d "OPENSSL-LISTEN:$2,bind=127.0.0.1,reuseaddr,fork,verify=0,cert=tls/$1.pem,key=tls/$1.key" \
		"TCP:${address%%/*}"; }
	serve server-expired 0
	await_log 'listening on' tls.err
	port=$(sed -n 's/.*listening on.*://p' tls.err)
	put job
	spawn r receive --keep-trying -u "amqps${AMQP_URL:4:-${#address}}127.0.0.1:$port/${address#*/}" --tls-ca ca -q "$queue" -c 1
	waits r 'cannot read certificates'
	ln tls/ca.pem ca
	waits r 'certificate has expired'
	[ "$(depth "$queue")" = 1 ]
	kill "$tls_pid"
	await_end "$tls_pid"
	serve server "$port"
	expect_status 0 r
}

# bats test_tags=slow
@test "stated limits and those of one-shot commands hold, with the status of the last cause" {
	local -a statuses
	while read -r -u 4 status words; do
		eval "spawn p${#statuses[@]} $words"
		statuses+=("$status")
	done 4<<-'END'
		77 send --keep-trying -u $url one
		77 send --keep-trying -u $url -l --wait=6
		77 receive --keep-trying -u $url -W 6
		77 receive-logs --keep-trying -u $url -e other -W 6
		77 worker --keep-trying -u $url -W 6 true
		77 queue wait --keep-trying -u $url -W 6
		67 rpc-call --keep-trying -W 6 -q $queue one
		67 move --keep-trying -W 6 --discard $queue
		67 send --keep-trying -e amq.direct -r $queue one
		67 receive --keep-trying -q $queue --until-empty --connect-timeout 6
		78 receive --keep-trying --password-file missing -W 6
		78 send --keep-trying --password-file missing one
		127 worker --keep-trying -W 6 ./missing
	END
	for i in "${!statuses[@]}"; do
		expect_status "${statuses[i]}" "p$i"
		[ "$(grep -c 'still trying' "p$i.err")" = 1 ]
	done
}

# bats test_tags=slow
@test "services outlast the default limit, and still stop at a signal" {
	export AMQP_URL=amqp://127.0.0.1:1
	spawn r receive --keep-trying
	spawn w worker --keep-trying true
	spawn_sender send --keep-trying -l
	run -69 send --keep-trying --wait=12 one
	kill -TERM "$r_pid" "$w_pid" "$s_pid"
	expect_status 0 r
	expect_status 0 w
	expect_status 143 s
}

# bats test_tags=core
@test "--spool, --setup, a conflict and a denied reply fail as ever" {
	run -77 send --keep-trying -u "$url" --spool kept --connect-timeout 60 one
	[[ $output != *'still trying'* ]]
	run -77 worker --keep-trying -u "$url" --setup -q "$queue"
	[[ $output != *'still trying'* ]]
	exchange declare "$queue" direct
	run -78 timeout 60 receive_logs_topic --keep-trying -e "$queue" key
	user '' '' '.*'
	send -q "$queue" --reply-to caller request
	run -77 timeout 60 worker --keep-trying -u "$url" -q "$queue" --reply cat
	await_depth 10 1 "$queue"
}

@test "a deleted queue is awaited and not created, by its consumers and its sender" {
	queue declare --queue-type quorum "$queue"
	spawn r receive --keep-trying -q "$queue"
	spawn w worker --keep-trying -q "$queue" awk 1
	spawn_sender work-publish --keep-trying -q "$queue" -l
	echo one >&7
	await 30 grep -q one r.out w.out
	await_consumers 10 2 "$queue"
	queue delete --force "$queue"
	echo two >&7
	for name in r w s; do await_log 'cannot find queue.*NOT_FOUND' $name.err; done
	queue declare --queue-type quorum "$queue"
	await_consumers 10 2 "$queue"
	await 30 grep -q two r.out w.out
}

@test "a sender keeps its lines in order while its exchange or binding is missing" {
	queue declare "$queue"
	spawn_sender emit_log_topic --keep-trying --require-route -e "$queue" -l key
	seq 3000 >&7
	waits s "cannot publish: no queue receives 'key' via '$queue'"
	queue bind "$queue" "$queue" key
	await_depth 30 3000 "$queue"
	await_log recovered s.err
	exchange delete "$queue"
	seq 3001 3010 >&7
	exec 7>&-
	waits s 'cannot find exchange'
	exchange declare "$queue" topic --durable
	queue bind "$queue" "$queue" key
	expect_status 0 s
	[ "$(drained)" = "$(seq 3010 | xargs)" ]
}

# bats test_tags=core
@test "an emitter with a fixed key waits until a topic permission allows that key" {
	queue declare "$queue"
	queue bind "$queue" amq.topic "$queue"
	user
	manage_user set_topic_permissions "rmq-test-$queue" "$VHOST" amq.topic '^other$' '.*'
	spawn s emit_log_topic --keep-trying -W 2m -u "$url" -e amq.topic "$queue" one
	waits s "access to topic '$queue'"
	manage_user set_topic_permissions "rmq-test-$queue" "$VHOST" amq.topic '.*' '.*'
	expect_status 0 s
	[ "$(drained)" = one ]
}

@test "a message that was returned is not in doubt when its sender is stopped" {
	spawn s send --keep-trying -W 60 -e amq.direct -r "$queue" one
	waits s 'no queue receives'
	kill -TERM "$s_pid"
	expect_status 143 s
}

@test "a caller waits for its server's queue" {
	spawn c rpc-call --keep-trying -W 60 -q "$queue" hi
	waits c NOT_FOUND
	worker --reply -q "$queue" -c 1 -W 60 cat
	expect_status 0 c
	[ "$(cat c.out)" = hi ]
}

@test "records with keys of their own are not retried, nor are those that need no route" {
	run -67 timeout 60 send --keep-trying -e amq.direct -K : <<<"$queue:one"
	run -0 timeout 60 emit_log_topic --keep-trying -l "$queue" <<<one
}

@test "a worker subscribes only once its command and interpreter can be run" {
	put job
	PATH=$PWD:$PATH spawn w worker --keep-trying -q "$queue" -c 1 ./job
	waits w "the command './job' cannot be run"
	printf '#!/usr/bin/env late-sh\necho "$AMQP_REDELIVERED"\n' | install /dev/stdin new
	mv new job
	waits w "the interpreter 'late-sh' of './job' cannot be run"
	ln -s /bin/sh late-sh
	expect_status 0 w
	[ "$(<w.out)" = 0 ]
	grep -x 'worker: recovered: the command can be run' w.err
}

@test "the wait for a missing command ends at a signal, and if the working directory is removed" {
	mkdir release
	for name in a b; do
		spawn $name env -C release worker --keep-trying ./job
		waits $name 'cannot be run'
	done
	kill -TERM "$a_pid"
	expect_status 0 a
	rmdir release
	expect_status 127 b
}

@test "the errors that it would have avoided name it" {
	run -64 receive --wait=forever
	[[ $output == *'--wait=forever: use --keep-trying'* ]]
	for words in 'receive --wait' 'queue wait --ready' 'echo | work-publish -l'; do
		run -77 sh -c "$words -u $url"
		[[ $output == *"$advice" ]]
	done
	run -67 sh -c "echo one | send -l -e amq.direct -r $queue"
	[[ ${lines[0]} == *"$advice, but "* ]]
	run -69 sh -c 'echo one | work-publish -l -u amqp://127.0.0.1:1 --connect-timeout 0.1'
	[[ $output == *'; --keep-trying without a time limit waits until that is resolved' ]]
	run -77 receive -u "$url"
	[[ $output != *keep-trying* ]]
}
