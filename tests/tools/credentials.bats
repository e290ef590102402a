# SPDX-License-Identifier: MIT
# Passwords that change and tokens that end, while a program runs. With RMQ_SOAK=1 tokens live for ten seconds.
# bats file_tags=harm

# shellcheck disable=SC2016 # code for other shells

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	export KEY=$BATS_FILE_TMPDIR/key
	head -c 32 /dev/urandom >"$KEY"
	if "$broker" can ctl; then accept_tokens || true; fi >"$BATS_FILE_TMPDIR/plugin" 2>&1
}

teardown_file() {
	if "$broker" can ctl; then accept_passwords; fi >/dev/null 2>&1
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	url=amqp://${AMQP_URL##*@} name=${BATS_TEST_NAME//[^a-z]/}
	drop "$name"
}

teardown() { end_spawned; }

# The broker's internal users stay. Plugins are in a file, which is as it was afterwards.
# https://www.rabbitmq.com/docs/oauth2
accept_tokens() {
	"$broker" ctl eval "application:load(rabbitmq_auth_backend_oauth2),
		application:set_env(rabbitmq_auth_backend_oauth2, resource_server_id, <<\"rabbitmq\">>),
		application:set_env(rabbitmq_auth_backend_oauth2, key_config, [{default_key, <<\"test\">>},
		    {signing_keys, #{<<\"test\">> => {map, #{<<\"kty\">> => <<\"oct\">>,
		    <<\"k\">> => <<\"$(base64 -w 0 "$KEY" | tr -d = | tr +/ -_)\">>}}}}]),
		application:set_env(rabbit, auth_backends, [rabbit_auth_backend_internal, rabbit_auth_backend_oauth2]),
		$(plugins '[rabbitmq_auth_backend_oauth2 | Old]')" &&
		"$broker" ctl eval 'true = lists:keymember(rabbitmq_auth_backend_oauth2, 1, application:which_applications()).'
}

accept_passwords() {
	"$broker" ctl eval "application:set_env(rabbit, auth_backends, [rabbit_auth_backend_internal]),
		$(plugins 'lists:delete(rabbitmq_auth_backend_oauth2, Old)')"
}

plugins() { # NEW, an expression with Old
	echo "File = rabbit_plugins:enabled_plugins_file(), {ok, [Old]} = file:consult(File),
		ok = file:write_file(File, io_lib:format(\"~p.~n\", [$1])), rabbit_plugins:ensure(File)."
}

need_tokens() {
	need_control ctl
	tail -n 1 "$BATS_FILE_TMPDIR/plugin" | grep -qx true ||
		skip "this broker takes no tokens: $(tail -n 1 "$BATS_FILE_TMPDIR/plugin")"
}

token() { # SECS: the command that prints one, and keeps it in ./tokens
	echo "/usr/bin/python3 $tests/helpers/signed.py $KEY $1 $PWD/tokens"
}

has_tokens() { # N
	[ "$(wc -l <tokens)" -ge "$1" ]
}

spawn_worker() { # NAME
	spawn "$1" worker -v -u "$url" -q "$name" --password-command "$(token "${life:-3}")" -- sh -c 'cat; echo'
}

write_until() { # TOKENS
	until has_tokens "$1"; do
		echo "$((++n))" >&7
		sleep 0.1
	done
}

all_arrived() { # N, at least once each
	sort -nu first.out second.out | cmp -s - <(seq "$1")
}

cut_connections() {
	"$broker" ctl close_all_connections --vhost "${VHOST:-/}" bye >/dev/null
}

# Tokens that end so soon are replaced at the last moment, or just after it.
@test "a sender and workers outlive forty tokens, a lost connection and a kill, and no message is lost" {
	local n=0 life=${RMQ_SOAK:+10}
	need_tokens
	mkfifo lines
	spawn_worker first
	spawn sender send -v -u "$url" -q "$name" -l -f lines --password-command "$(token "${life:-3}")"
	exec 7>lines
	write_until 20
	cut_connections
	write_until 30
	for _ in {1..100}; do echo "$((++n))" >&7; done
	kill -KILL "$first_pid"
	spawn_worker second 7>&-
	write_until 40
	exec 7>&-
	expect_status 0 sender 60
	await 60 all_arrived "$n"
	kill "$second_pid"
	expect_status 0 second 30
}

@test "a connection stays while its token is replaced in time" {
	need_tokens
	mkfifo lines
	spawn sender send -v -u "$url" -q "$name" -l -f lines --password-command "$(token 20)"
	exec 7>lines
	echo one >&7
	await 60 has_tokens 2
	echo two >&7
	await_depth 10 2 "$name"
	exec 7>&-
	expect_status 0 sender
	run -1 grep 'again' sender.err
}

@test "a token is in no argument, no line and no child's environment" {
	need_tokens
	cat >look <<-'END'
		#!/bin/sh
		cat /proc/[0-9]*/cmdline /proc/self/environ 2>/dev/null | tr '\0' '\n' >>seen
		ls /proc/self/fd | wc -l >>descriptors
		exec $TOKEN
	END
	chmod +x look
	TOKEN=$(token 3) spawn worker worker -v -u "$url" -q "$name" --password-command ./look \
		-- sh -c 'cat /proc/[0-9]*/cmdline /proc/self/environ 2>/dev/null | tr "\0" "\n" >>seen; touch ran'
	await 60 has_tokens 3
	send -q "$name" x
	await 10 test -e ran
	kill "$worker_pid"
	expect_status 0 worker
	cut -d. -f3 tokens >secret
	grep -q worker seen
	run -1 grep -F -f secret seen worker.out worker.err
	[ "$(sort -u descriptors)" -eq 4 ]  # ls has a fourth, the folder
}

@test "a command of worker or expect that outlasts its token gets a new one, in any directory" {
	need_tokens
	printf '#!/bin/sh\nexec %s\n' "$(token 16)" >issue # its last quarter must suffice to run this on a busy machine
	cat >late <<-'END'
		#!/bin/sh
		until ! env -u AMQP_URL_OPTIONS queue stat "$1" >/dev/null 2>&1; do sleep 0.3; done
		cd / && exec send -q "$1" late
	END
	chmod +x issue late
	work-publish -q "$name" task
	run -0 worker -u "$url" --password-command ./issue -q "$name" -c 1 --pass-url -- ./late "$name"
	[ -z "$output" ]
	run -0 expect -u "$url" --password-command ./issue -q "$name" -W 60 --body late -- ./late "$name"
	[ -z "$output" ]
}

@test "jobs use a token that is still fresh, without asking for another" {
	need_tokens
	work-publish -q "$name" task
	worker -u "$url" --password-command "$(token 600)" -q "$name" -c 1 --pass-url -- \
		sh -c 'cp tokens before; queue stat "$AMQP_QUEUE"; cmp before tokens'
}

@test "a job that cannot renew its token is warned, and uses the one that it has" {
	need_tokens
	command=$(token 29)
	(umask 077 && $command >token)
	work-publish -q "$name" task
	run -0 worker -u "$url" --password-file token -q "$name" -c 1 --pass-url -- \
		sh -c 'mv token away; queue stat "$AMQP_QUEUE" >/dev/null; status=$?; mv away token; exit $status'
	[[ $output == *"warning: the inherited token will not be renewed: cannot read password file '$PWD/token'"* ]]
}

@test "a token that the broker does not know is refused with 77" {
	need_tokens
	echo other >other
	run -77 send -u "$url" -q "$name" --password-command "/usr/bin/python3 $tests/helpers/signed.py other 60" x
}

@test "--password-command: no password is 78, with the reason" {
	run -78 send -u "$url" --password-command 'sh -c exit' x
	[ "$output" = "send: cannot get a password from 'sh': it is empty" ]
	run -78 send -u "$url" --password-command 'false secret' x
	[ "$output" = "send: cannot get a password from 'false': exit status 1" ]
	run -78 send -u "$url" --password-command /nowhere x
	[ "$output" = "send: cannot get a password from '/nowhere': No such file or directory" ]
	run -78 send -u "$url" --password-command 'cat /dev/zero' x
	[ "$output" = "send: cannot get a password from 'cat': it is longer than 65536 bytes" ]
	# shellcheck disable=SC2016 # for the command
	printf '#!/bin/sh\nkill -9 $$\n' >killed
	chmod +x killed
	run -78 send -u "$url" --password-command ./killed x
	[ "$output" = "send: cannot get a password from './killed': signal 9 (Killed)" ]
}

@test "a password that was changed is read again, from a file and from a command" {
	need_control ctl
	add_guest "rmq-test-$name"
	declare_queue "$name"
	(umask 077 && echo secret >password)
	spawn file receive -u "${guest_url/:secret@/@}" -q "$name" --password-file password -c 1
	spawn command receive -u "${guest_url/:secret@/@}" -q "$name" --password-command 'cat password' -c 1
	await_consumers 10 2 "$name"
	"$broker" ctl change_password "rmq-test-$name" changed >/dev/null
	echo changed >password
	cut_connections
	send -q "$name" -l < <(seq 2)
	expect_status 0 file 60
	expect_status 0 command 60
	delete_guest "rmq-test-$name"
}

@test "a password that is not there for a while is waited for, and that is said once" {
	need_control ctl
	login=${AMQP_URL##*://} login=${login%%@*}
	(umask 077 && echo "${login#*:}" >password)
	spawn receiver receive -u "amqp://${login%%:*}@${AMQP_URL##*@}" -q "$name" --password-file password -c 1
	await_consumers 10 1 "$name"
	mv password away
	cut_connections
	await_log "receive: cannot read password file 'password': No such file or directory; trying again$" receiver.err
	mv away password
	send -q "$name" x
	expect_status 0 receiver 60
	[ "$(grep -c 'trying again' receiver.err)" -eq 1 ]
}
