#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# worker beside supervisors and wrappers, and jobs that use the broker themselves.
# shellcheck disable=SC2016,SC2154,SC2030,SC2031 # code for other shells; variables of run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	queue=jobs_$BATS_TEST_NUMBER
	export XDG_CONFIG_HOME=$PWD
}

teardown() {
	touch go # whatever waits for it
	end_spawned
}

has_lines() { [ -e "$2" ] && [ "$(wc -l <"$2")" -ge "$1" ]; } # N FILE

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

children_end() {
	local pid
	while read -r pid; do await_end "$pid" || return; done <children
}

# --- a killed worker ------------------------------------------------------------------------------

@test "the children of running jobs end with a killed worker, even if they ignore SIGTERM" {
	write_job
	put polite deaf
	spawn w worker -q "$queue" -P 2 -- sh -c '[ "$(cat)" = polite ] || trap "" TERM; ./job; true'
	await 10 has_lines 2 children
	kill -KILL "$w_pid"
	children_end
	[ ! -e ends ]
	await_depth 10 2 "$queue"
}

@test "the children of resident handlers end when the worker's whole group is killed" {
	write_job
	spawn w setsid worker -q "$queue" -P 2 --resident ./job
	await 10 has_lines 2 children
	kill -KILL -- "-$w_pid"
	children_end
}

@test "killing every process with the worker's name spares the guard" {
	write_job
	put task
	name=worker-$$-$EPOCHSECONDS # no other process has it
	spawn w bash -c 'exec -a "$0" worker -q "$1" ./job' "$name" "$queue"
	await 10 has_lines 1 children
	[ "$(pgrep -f "^$name")" = "$w_pid" ]
	pgrep -P "$w_pid" -f '^rmq-job-guard *$'
	kill -KILL "$w_pid"
	children_end
	[ ! -e ends ]
}

@test "the guard sends no SIGKILL to a group that has ended" {
	strace -o /dev/null true || skip "cannot trace"
	put task
	# The orphaned job is reaped at once, whatever process 1 does here.
	spawn s /usr/bin/python3 -c 'import contextlib, ctypes, os, sys
ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)  # PR_SET_CHILD_SUBREAPER
os.spawnvp(os.P_NOWAIT, sys.argv[1], sys.argv[1:])
with contextlib.suppress(ChildProcessError):
    while True:
        os.wait()' strace -f -o trace -e trace=kill worker -q "$queue" -- \
		sh -c 'trap "sleep 0.1; exit" TERM; echo $$ $PPID >pids; until [ -e go ]; do sleep 0.05; done'
	await 10 test -s pids
	read -r job worker <pids
	kill -KILL "$worker"
	expect_status 0 s
	grep "kill(-$job, SIGTERM" trace
	run -1 grep "kill(-$job, SIGKILL" trace
}

@test "a daemon that a finished job left survives a killed worker" {
	write_job
	put daemon running
	spawn w worker -q "$queue" -- sh -c 'if [ "$(cat)" = daemon ]; then ./child & else
		until [ -s children ]; do sleep 0.05; done; ./job; fi'
	await 10 has_lines 2 children
	guard=$(pgrep -P "$w_pid" -x rmq-job-guard)
	kill -KILL "$w_pid"
	await_end "$guard"
	await_end "$(tail -n 1 children)"
	touch go
	children_end
	[ "$(cat ends)" = end ]
}

spawn_supervisord() {
	{
		printf '[supervisord]\nnodaemon=true\nchildlogdir=%s\n' "$PWD"
		sed -n '/^\[program:/,/^```/p' "$tests/../docs/deployment.md" | sed -e '$d; /^user=/d' \
			-e "s|-q pictures|-q $queue|; s|/usr/local/bin/resize|./job|; s|^stopwaitsecs=.*|stopwaitsecs=1|" \
			-e "s|AMQP_URL=.*|AMQP_URL=\"${AMQP_URL//%/%%}\"|"
	} >supervisord.conf
	spawn s supervisord -c supervisord.conf
}

@test "the manual's supervisord accepts a final status in the worker's first second" {
	command -v supervisord || skip "no supervisord"
	write_job
	queue declare --queue-type stream "$queue"
	spawn_supervisord
	await_log 'exited: pictures' s.out
	grep -F 'exited: pictures (exit status 78; expected)' s.out
}

@test "the manual's supervisord: a job that outlasts stopwaitsecs does not run beside its redelivery" {
	command -v supervisord || skip "no supervisord"
	write_job
	put 17.jpg
	spawn_supervisord
	await 10 has_lines 1 children
	kill -HUP "$s_pid" # restarts its programs
	await 10 has_lines 2 children
	grep 'killing .* with SIGKILL' s.out
	await_end "$(head -n 1 children)"
	touch go
	children_end
	kill -TERM "$s_pid"
	expect_status 0 s
	[ "$(cat ends)" = end ]
}

@test "the manual's KEDA pod finishes a job that outlasts its time limit, and exits 1 without a message" {
	local -a args
	mapfile -t args < <(sed -n '/ScaledJob/,$s/^ *command: //p' "$tests/../docs/deployment.md" | jq -r '.[]' |
		sed "s|^60$|100ms|; s|^pictures$|$queue|; s|^--$|--grace=100ms\n--|; s|^/resize$|./resize|")
	printf '#!/bin/sh\nsleep 1\ncat\n' >resize
	chmod +x resize
	put 17.jpg
	# A busy machine may not even deliver within that limit.
	await 10 "${args[@]}" >out
	[ "$(cat out)" = 17.jpg ]
	run -1 "${args[@]}"
}

# --- mistakes at the start ------------------------------------------------------------------------

@test "an empty command takes no message, and the tutorial's work on another queue gets a warning" {
	put task
	run -64 worker -q "$queue" --until-empty --
	[ "$output" = "worker: there is no command after -- (see worker --help)" ]
	run -64 rpc-server -W 1 --
	[ "$(depth "$queue")" -eq 1 ]
	run -0 worker -q "$queue" --until-empty
	[ "$output" = "worker: warning: no command was given, so the messages of queue '$queue' will be deleted without being processed" ]
	run -0 on_terminal "worker -q $queue --until-empty"
	[[ $output == *'will be deleted without being processed'*'press Ctrl-C'* ]]
	work-publish task
	run -0 worker -q task_queue -c 1
	[ -z "$output" ]
	worker --setup -q "$queue" --
}

warns_at_start() { # WARNING COMMAND...
	run -0 worker -q "$queue" --until-empty "${@:2}"
	echo "$output"
	[ "$output" = "${1:+worker: warning: $1}" ]
}

@test "a command that will not start gets a warning before the first job" {
	queue declare "$queue"
	printf '#!/bin/sh\r\n' >crlf
	printf '#!/usr/bin/env sh\r\n' >crlf-env
	printf '#! /absent/sh -e\n' >foreign
	printf '#!/usr/bin/env -S sh\r\n' >tolerant
	echo true >plain
	chmod +x crlf* foreign tolerant plain
	touch text
	warns_at_start "the command 'absent' cannot be run: No such file or directory" absent
	warns_at_start "the command '' cannot be run: No such file or directory" ''
	PATH=$PATH: warns_at_start "the command 'text' cannot be run: Permission denied" text
	warns_at_start "the command '/' cannot be run: Permission denied" /
	for script in crlf crlf-env; do
		PATH=$PWD:$PATH warns_at_start \
			"the #! line of '$script' ends with a carriage return; convert its Windows line endings" $script
	done
	warns_at_start "the interpreter '/absent/sh' of './foreign' cannot be run: No such file or directory" ./foreign
	for command in cat ./plain ./tolerant; do warns_at_start '' $command; done
	run -127 worker -q "$queue" --resident ./crlf
	[[ ${lines[0]} == *'ends with a carriage return'* ]]
}

# --- a job's own settings -------------------------------------------------------------------------

@test "a job inherits its own AMQP_ settings" {
	put 1
	AMQP_QUEUE=$queue AMQP_OUT_QUEUE=$queue.out run -0 worker -q "$queue" -c 1 --pass-url -- \
		sh -c 'send -q "$AMQP_OUT_QUEUE" -'
	[ -z "$output" ]
	[ "$(receive -q "$queue.out" -c 1)" = 1 ]
}

@test "a setting with the name of a message's variable gets one warning, unless a worker set it" {
	put 1 2 3
	AMQP_EXCHANGE=results run -0 worker -q "$queue" -c 2 sh -c 'echo "[$AMQP_EXCHANGE]"'
	[ "$output" = "worker: warning: commands do not inherit AMQP_EXCHANGE, which describes their message; give your setting another name
[]
[]" ]
	send -q "$queue.inner" x
	run -0 worker -q "$queue" -c 1 --pass-url -- worker -q "$queue.inner" -c 1 -- printenv AMQP_QUEUE
	[ "$output" = "$queue.inner" ]
}

# --- jobs that use the broker ---------------------------------------------------------------------

@test "a job that falls back to the built-in URL is warned" {
	unshare --map-root-user --net true || skip "no network namespaces here"
	[ -n "$VHOST" ] || skip "no virtual host of our own"
	put x
	# Nothing listens in the job's own network.
	run -1 worker -q "$queue" -c 1 -- unshare --map-root-user --net rmq send --connect-timeout 100ms -q next -
	[[ $output == *"send: warning: this job uses the default broker localhost:5672/, but its worker uses "*"/$VHOST; "* ]]
	[[ $output == *"; start the worker with --pass-url"* ]]
}

@test "a job that falls back to the default context is warned only if that is another virtual host" {
	[ -n "$VHOST" ] || skip "no virtual host of our own"
	mkdir rmq-tools
	job=(rmq send -q "$queue.next" -)
	(umask 077 && echo "url = $AMQP_URL" >rmq-tools/config)
	put 1 2 3
	run -0 worker -q "$queue" -c 1 -- "${job[@]}"
	[ "$output" = "" ]
	echo "url = ${AMQP_URL}_other" >rmq-tools/config
	run -0 worker -q "$queue" -c 1 -- rmq send --vhost "$VHOST" -q "$queue.next" -
	[ "$output" = "" ]
	run -1 worker -q "$queue" -c 1 -- "${job[@]}"
	[[ $output == *"/${VHOST}_other, but its worker uses "*"/$VHOST; start the worker with --pass-url"* ]]
}

@test "--pass-url also passes a broker that options name" {
	put x
	run -0 env -u AMQP_URL worker -u "$AMQP_URL" -q "$queue" -c 1 --pass-url -- \
		sh -c '[ -n "$AMQP_URL" ] && rmq send -q "$AMQP_QUEUE.next" -'
	[ "$output" = "" ]
	[ "$(receive -q "$queue.next" -c 1)" = x ]
}

@test "a job answers a direct reply-to address with status 0" {
	queue declare "$queue"
	spawn w worker -q "$queue" -c 1 --pass-url -- \
		sh -c 'rmq send -e "" -r "$AMQP_REPLY_TO" --correlation-id "$AMQP_CORRELATION_ID" pong'
	await 10 queue wait --consumers 1 "$queue"
	run -0 rpc-call -q "$queue" ping
	[ "$output" = pong ]
	expect_status 0 w
	[ ! -s w.err ]
	run -67 send -e '' -r "$queue.missing" x
}

# --- wrappers -------------------------------------------------------------------------------------

write_handler() {
	cat >handler <<-'END'
		#!/bin/bash -e
		while read -r id envelope; do
			echo "$envelope" >>seen
			[[ $envelope != *poison* ]]
			echo "$id 0" >&3
		done
	END
	chmod +x handler
}

stops_behind() { # WRAPPER...
	write_handler
	worker --setup -q "$queue" --attempts 1
	put 1 2 3
	run -126 worker -q "$queue" --attempts 1 --until-empty --resident "$@"
	[[ $output == *"stopping: the handler has never answered, on "[23]" different messages, which are requeued; \
it must answer on descriptor 3, so start it without a wrapper that closes that, such as npm or sudo"* ]]
	await_depth 10 3 "$queue"
	[ "$(depth "$queue.dead")" -eq 0 ]
}

@test "behind npm start the worker stops, and dead-letters nothing" {
	command -v npm || skip "no npm"
	echo '{"scripts": {"start": "./handler"}}' >package.json
	HOME=$PWD npm_config_update_notifier=false npm_config_offline=true stops_behind -- npm start
	[ "$(wc -l <seen)" -eq 2 ]
}

@test "so it does with several handlers behind any wrapper that passes only descriptors 0 to 2" {
	stops_behind -P 2 -- /usr/bin/python3 -c 'import subprocess; subprocess.run("./handler")'
}

@test "two messages that crash the handler at every start are set aside by the command that the error gives" {
	write_handler
	put poison poison2 1 2
	run -126 worker -q "$queue" --until-empty --resident -- bash -c 'exec ./handler'
	advice=${output#*if these messages crash the handler instead, dead-letter them by running this once for each: }
	advice=${advice%%$'\n'*}
	[ "$advice" = "worker -q $queue --until-empty --resident --attempts 1 --max-jobs 1 -- bash -c 'exec ./handler'" ]
	for _ in 1 2 too-many; do sh -c "$advice" || true; done
	run -0 worker -q "$queue" --until-empty --resident ./handler
	[ "$(receive -q "$queue.dead" --until-empty | sort | xargs)" = 'poison poison2' ]
	[ "$(grep -vc poison seen)" -eq 2 ]
}

@test "a poison message that comes first is dead-lettered, alone or before others" {
	write_handler
	options=(-q "$queue" --attempts 2 --delays 10ms)
	worker --setup "${options[@]}"
	put poison
	run -1 worker "${options[@]}" --until-empty --resident ./handler
	put poison 1 poison2 2
	run -0 worker "${options[@]}" --until-empty --resident ./handler
	[ "$(receive -q "$queue.dead" -c 3 -W 60 | sort | xargs)" = "poison poison poison2" ]
	[ "$(wc -l <seen)" -eq 8 ]
}

@test "a poison message without an id is still one message after a retry queue gave it one" {
	write_handler
	options=(-q "$queue" --attempts 2 --delays 10ms --hold 0)
	worker --setup "${options[@]}"
	work-publish -q "$queue" --message-id none poison
	spawn w worker "${options[@]}" --resident ./handler
	await_depth 10 1 "$queue.dead"
	kill -TERM "$w_pid"
	expect_status 0 w
}

# --- what it says at the end ----------------------------------------------------------------------

@test "--until-empty says what it left in retry queues, in scripts too" {
	options=(-q "$queue" --attempts 2 --delays 10m)
	worker --setup "${options[@]}"
	put 1 2
	run -1 worker "${options[@]}" --until-empty false
	[[ $output == *"still has 2 jobs to retry"* ]]
	run -0 on_terminal "worker ${options[*]} --until-empty true"
	[[ $output == *"'$queue.retry.10m' still has 2 jobs to retry; --until-empty does not wait for retry queues, but --until-done does"* ]]
}

@test "--until-empty warns behind another single active consumer, and takes over from it" {
	local type
	for type in classic quorum; do
		queue declare "$queue.$type" --queue-type $type --single-active-consumer
		seq 2 | work-publish -q "$queue.$type" -l
		spawn active_$type worker -q "$queue.$type" -p 1 \
			sh -c 'touch "$AMQP_QUEUE"; until [ -e go ]; do sleep 0.05; done'
		await 10 test -e "$queue.$type"
		spawn $type worker -q "$queue.$type" --until-empty cat
	done
	for type in classic quorum; do
		await_log "queue '$queue.$type' has 1 message but delivers none to this worker; \
another consumer is probably its single active consumer$" $type.err
	done
	kill -TERM "$active_classic_pid" "$active_quorum_pid"
	touch go
	for type in classic quorum; do
		expect_status 0 $type
		[ "$(cat $type.out)" = 2 ]
		[ "$(wc -l <$type.err)" -eq 1 ]
	done
}

@test "dead letters of several queues are counted together" {
	options=(-q "$queue" -q "$queue.b" --attempts 1)
	worker --setup "${options[@]}"
	put 1
	work-publish -q "$queue.b" 2
	run -1 worker "${options[@]}" -c 2 false
	[ "${lines[-1]}" = "worker: no job succeeded; 2 messages went to dead-letter queues" ]
}

@test "a denied retry names the permission, not --setup" {
	need_control ctl vhosts
	worker --setup -q "$queue" --attempts 1
	put 1
	add_guest "$queue" '' '' "^$queue\$"
	spawn w worker -u "$guest_url" -q "$queue" --attempts 1 false
	await_log "user '$queue' needs write permission on amq.default to retry jobs$" w.err
	await 10 eval 'gone "$w_pid" || grep -q "without limit" w.err'
	run -1 grep -e --setup w.err
	delete_guest "$queue"
}

# --- properties -----------------------------------------------------------------------------------

@test "a job finds every property in its environment" {
	login=${AMQP_URL#*://}
	work-publish -q "$queue" -E gzip --message-type resize --app-id shop --user-id "${login%%:*}" --priority 0 \
		--expiration 10m x
	run -0 worker -q "$queue" -c 1 printenv AMQP_{CONTENT_ENCODING,TYPE,APP_ID,USER_ID,PRIORITY,EXPIRATION,DELIVERY_MODE}
	[ "${lines[*]}" = "gzip resize shop ${login%%:*} 0 600000 2" ]
}

@test "-C, -E and -H describe replies" {
	spawn w worker -q "$queue" --reply -C application/json -E utf-8 -H n:int=5 -H x-exit-status=7 cat
	await 10 queue wait --consumers 1 "$queue"
	rpc-call -q "$queue" -J '{}' >reply
	[ "$(jq -c '.properties | [.content_type, .content_encoding, .headers.n, .headers."x-exit-status"]' reply)" = \
		'["application/json","utf-8",5,{"$int32":0}]' ]
	run -64 worker -q "$queue" -C text/plain cat
	[[ $output == *"-C, -E and -H describe replies, so they need --reply"* ]]
}

# --- passwords ------------------------------------------------------------------------------------

split_login() {
	login=${AMQP_URL#*://} login=${login%%@*}
	password=${login#*:} url=${AMQP_URL/:$password@/@}
}

@test "the password command's exit is noticed while its child holds the pipe" {
	write_job
	split_login
	printf '#!/bin/sh\n./child 2>&- &\nprintf %%s "$1"\nexit "$2"\n' >secret
	chmod +x secret
	run -0 timeout 30 send -u "$url" --password-command "./secret $password 0" -q "$queue" x
	run -78 timeout 30 send -u "$url" --password-command "./secret $password 3" -q "$queue" x
	[ "$output" = "send: cannot get a password from './secret': exit status 3" ]
}

@test "the password command can read from the terminal" {
	split_login
	printf '#!/bin/sh\nstty -echo </dev/tty && stty echo </dev/tty && echo "$1"\n' >secret
	chmod +x secret
	on_terminal "send -u '$url' --password-command './secret $password' -q $queue x"
	[ "$(depth "$queue")" -eq 1 ]
}

@test "a token of mode 640 is accepted on a read-only mount, as Kubernetes gives it with runAsUser and fsGroup" {
	[ "$(id -u)" -eq 0 ] || skip "needs root"
	need_mounts
	split_login
	export url password queue
	run -0 on_small_disk size=64k 'echo "$password" | tee disk/token >disk/public
		chown nobody disk/*; chmod 640 disk/token; chmod 644 disk/public
		try() {
			ASAN_OPTIONS=detect_leaks=0 setpriv --reuid=nobody --clear-groups --inh-caps=+dac_override \
				--ambient-caps=+dac_override "$(command -v send)" -u "$url" --password-file "$1" -q "$queue" x 2>&-
			echo $?
		}
		try disk/token
		mount --options-mode ignore -o remount,ro disk
		try disk/token
		try disk/public'
	[ "${lines[*]}" = "78 0 78" ]
}

@test "a body has no added newline, so a read loop needs the manual's form" {
	put one two three
	run -0 worker -q "$queue" -c 1 sh -c 'while read -r f; do echo "$f"; done'
	[ -z "$output" ]
	run -0 worker -q "$queue" -c 1 sh -c 'while IFS= read -r f || [ -n "$f" ]; do echo "$f"; done'
	[ "$output" = two ]
	run -0 worker -q "$queue" -c 1 sh -c 'f=$(cat); echo "$f"'
	[ "$output" = three ]
}

@test "after --setup, a job's background child outlives the worker only with its own standard error" {
	worker --setup -q "$queue"
	put task
	echo 'until [ -e go ]; do sleep 0.05; done; sh -c "echo late >&2"; echo $? >"$1"' >child
	worker -q "$queue" -c 1 sh -c 'sh child inherited & sh child redirected >>log 2>&1 &' >out 2>err 3>&-
	touch go
	await_log '^141$' inherited
	await_log '^0$' redirected
}

@test "a dead letter names the time limit that its job exceeded, before the job's last words" {
	local limit='command did not end within 1 s (--job-timeout)'
	worker --setup -q "$queue" --attempts 1
	put silent talks
	run -1 worker -q "$queue" --attempts 1 --job-timeout 1 -P 2 -c 2 -I {} -- \
		sh -c '[ "$1" = silent ] || { trap "exit 0" TERM; echo begun >&2; }; sleep 100 & wait' sh {}
	receive -q "$queue.dead" -c 2 -W 60 -F '%s: %{x-last-error}\n' | sort >got
	printf '%s\n' "silent: $limit" "talks: $limit\\nbegun" | cmp - got
}

reports_stopped() { # WORKER-ARGUMENT...: the job writes the number of the process that stops to "pid"
	rm -f pid
	send -q "$queue" --message-id m1 x
	spawn w worker -q "$queue" -c 1 "$@"
	await_log 'is stopped' w.err
	[ "$(head -n 1 w.err)" = "worker: message 'm1': its job holds a slot while process $(<pid) is stopped, by a signal \
or for using the terminal; resume it with 'kill -CONT $(<pid)', or limit jobs with --job-timeout" ]
	kill -CONT "$(<pid)"
	expect_status 0 w
	[ "$(grep -c 'is stopped' w.err)" -eq 1 ]
}

@test "a stopped job is reported, and so is a stopped resident handler" {
	reports_stopped sh -c 'echo $$ >pid; kill -STOP $$'
	reports_stopped --resident sh -c 'read -r id _; echo $$ >pid; kill -STOP $$; echo "$id 0" >&3; cat'
}

@test "a stopped descendant of a job is reported, also if it stops later" {
	[ -e "/proc/$$/task/$$/children" ] || skip "nothing lists a process's children here"
	echo 'sleep 3; echo $$ >pid; kill -STOP $$' >child
	reports_stopped sh -c 'sh -c "sh child; true"; true'
}

@test "a job that the terminal has stopped is reported, and ends with SIGTERM at its time limit" {
	put x
	run on_terminal "worker -q $queue -c 1 --job-timeout 3 --kill-after 30 --joblog log sh -c 'stty -echo </dev/tty; true'"
	[[ $output == *'its job holds a slot while process '*' is stopped'*'command did not end within 3 s'* ]]
	[ "$(tail -n 1 log | cut -f 8)" = 15 ]
}
