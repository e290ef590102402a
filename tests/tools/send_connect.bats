# SPDX-License-Identifier: MIT
# send, for all programs: which broker, as whom, and what happens without one.

# Assigned in broker.bash and by spawn; run assigns in the shell of its test.
# shellcheck disable=SC2154,SC2030,SC2031

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

refuse_port=amqp://127.0.0.1:1


# The URL with another user and password.
login_as() { # USER:PASSWORD
	echo "${AMQP_URL%%://*}://$1@${AMQP_URL##*@}"
}

# bats test_tags=slow
@test "no broker: 69 within the limit" {
	run -69 send -u $refuse_port --connect-timeout 3 x
	[ "${#lines[@]}" -eq 1 ]
	[[ $output == "send: cannot connect to 127.0.0.1"*"Connection refused" ]]
	run -69 send -u $refuse_port -W 1 x
	run -69 send -u $refuse_port --wait=1 x
}

@test "no broker at the default URL: AMQP_URL is mentioned" {
	local -a isolated=(env -u AMQP_URL HOME="$BATS_TEST_TMPDIR" XDG_CONFIG_HOME="$BATS_TEST_TMPDIR" unshare --net)
	[ "$(id -u)" -eq 0 ] || isolated+=(--map-root-user)
	"${isolated[@]}" true 2>/dev/null || skip "cannot create a network namespace"
	run -69 "${isolated[@]}" send --connect-timeout 500ms x
	[[ $output == "send: cannot connect to localhost:5672: "*" (if the broker is elsewhere, set AMQP_URL or use -u)" ]]
	run -69 "${isolated[@]}" send --connect-timeout 500ms --port 5673 x
	[[ $output == "send: cannot connect to localhost:5673: "* && $output != *AMQP_URL* ]]
}

# bats test_tags=slow
@test "an unknown host: 68" {
	run -68 send -u amqp://no.such.host.invalid --connect-timeout 3 x
	[[ $output == "send: cannot resolve no.such.host.invalid: "* ]]
	[ "${#lines[@]}" -eq 1 ]
}

@test "a wrong password: 77 at once, and no secret in it" {
	run -77 send -u "$(login_as guest:S3CRET-canary)" x
	[ "${#lines[@]}" -eq 1 ]
	[[ $output == "send: cannot log in to "*" as 'guest': ACCESS_REFUSED"* ]]
	[[ $output != *S3CRET* ]]
}

@test "a virtual host that is not there: 77" {
	run -77 send --vhost no-such-vhost x
	[ "${#lines[@]}" -eq 1 ]
}

@test "a bad URL: 64 from the option, 78 from the environment, and no secret" {
	run -64 send -u http://guest:S3CRET-canary@h x
	[[ $output == "send: cannot use the URL of --url: "* ]]
	[[ $output != *S3CRET* ]]
	AMQP_URL=amqp://guest:S3CRET-canary@h:port run -78 send x
	[[ $output == "send: cannot use the URL of AMQP_URL: "* ]]
	[[ $output != *S3CRET* ]]
}

# bats test_tags=slow
@test "URLs are tried in turn: by option, by comma, by comma between hosts" {
	run -0 send -q turn -u $refuse_port -u "$AMQP_URL" x
	run -0 send -q turn -u "$refuse_port,$AMQP_URL" x
	hosts=${AMQP_URL/@/@127.0.0.1:1,}
	run -0 send -q turn -u "$hosts" x
	[ "$(depth turn)" = 3 ]
}

# bats test_tags=slow
@test "the environment: AMQP_URL, then RABBITMQ_URL, then CLOUDAMQP_URL" {
	url=$AMQP_URL
	run -0 env -u AMQP_URL RABBITMQ_URL="$url" CLOUDAMQP_URL=$refuse_port send -q env x
	run -0 env AMQP_URL= CLOUDAMQP_URL="$url" send -q env x
	run -69 env AMQP_URL=$refuse_port RABBITMQ_URL="$url" send --connect-timeout 3 x
}

# bats test_tags=slow
@test "single options refine the URL" {
	port=${AMQP_URL##*:}
	port=${port%%/*}
	run -0 send -q refined --server 127.0.0.1 --port "$port" x
	run -0 send -q refined --server "127.0.0.1:$port" x
	run -0 send -q refined --server 127.0.0.1 x
	run -69 send -q refined --port 1 --connect-timeout 3 x
	run -64 send --server a/b x
}

# The password of the URL in a file that nobody else may read, and the URL with a wrong one.
keep_password() {
	cd "$BATS_TEST_TMPDIR" || return
	login=${AMQP_URL##*://}
	login=${login%%@*}
	url=$(login_as "${login%%:*}:wrong")
	(umask 077 && echo "${login#*:}" >password)
}

refuses_password() { # FILE REASON
	run -78 send -u "$url" --password-file "$1" x
	[ "$output" = "send: cannot read password file '$1': $2" ]
}

@test "--password-file: the password of the user" {
	keep_password
	run -0 send -q secret -u "$url" --password-file password x
	printf %s "${login#*:}" >password
	run -0 send -q secret -u "$url" --password-file password x
	chmod 620 password
	refuses_password password "other users can write to it; run chmod 600 on it"
	refuses_password nothing "No such file or directory"
	refuses_password . "it is neither a file nor a pipe"
	run -78 send --ask-password --password-file nothing x
	[[ $output == *"password file 'nothing'"* ]]
}

@test "--password-file: a link to a link, as Kubernetes has it" {
	keep_password
	mkdir ..2026_11_23
	mv password ..2026_11_23
	ln -s ..2026_11_23 ..data
	ln -s ..data/password password
	run -0 send -q secret -u "$url" --password-file password x
	chmod 602 ..data/password
	refuses_password password "other users can write to it; run chmod 600 on it"
}

@test "--password-file: what a command writes, a named pipe, and standard input" {
	keep_password
	run -0 send -q secret -u "$url" --password-file <(sleep 0.2; cat password) x
	run -0 send -q secret -u "$url" --password-file /dev/stdin x <password
	mkfifo -m 600 fifo
	cat password >fifo 3>&- &
	run -0 send -q secret -u "$url" --password-file fifo x
	run -78 send -u "$url" --password-file <(false) x
	[[ $output == "send: cannot read password file '/dev/fd/"*"': it is empty" ]]
	refuses_password /dev/fd/99 "Bad file descriptor"
}

@test "--password-file: one line, of 64 KiB at most, and nothing that a password does not have" {
	keep_password
	: >password
	refuses_password password "it is empty"
	echo >password
	refuses_password password "it is empty"
	printf 'guest\nlogin: guest\n' >password
	refuses_password password "it has more than one line"
	printf 'gue\0st' >password
	refuses_password password "it has a NUL byte, as UTF-16 text does"
	head -c 65537 /dev/zero | tr '\0' x >password
	refuses_password password "it is longer than 65536 bytes"
	echo >>password
	refuses_password password "it is longer than 65536 bytes"
}

@test "--password-file: what root lets others read, they may use" {
	[ "$(id -u)" -eq 0 ] || skip "needs root"
	keep_password
	for mode in 444 644 640 440 400; do
		chmod $mode password
		run -0 send -q secret -u "$url" --password-file password x
	done
	chmod 460 password
	refuses_password password "other users can write to it; run chmod 600 on it"
	chown 1 password
	chmod 600 password
	refuses_password password "it belongs to another user; if you trust that user, use --password-command 'cat FILE'"
	run -0 send -q secret -u "$url" --password-command 'cat password' x
}

# bats test_tags=core
@test "--password-file: what is one's own nobody else may read" {
	[ "$(id -u)" -ne 0 ] || skip "needs an ordinary user"
	keep_password
	chmod 644 password
	refuses_password password "other users have access to it; run chmod 600 on it"
}

# Again until it sees one: libbsd misses a signal between its question and its read.
interrupts() { # PARENT
	local child
	child=$(pgrep -P "$1") || return 0
	kill -INT "$child"
	return 1
}

# bats test_tags=slow
@test "who does not answer the question for a password can end each program" {
	local words how='-u amqp://guest@127.0.0.1:1 --ask-password'
	for words in 'send @ x' 'emit_log @ x' 'receive @ -q a' 'receive_logs @' 'worker @ true' 'move @ a b' \
		'rpc-call @ x' 'queue stat @ a'; do
		spawn asked /usr/bin/python3 "$tests/helpers/terminal.py" "exec ${words/@/"$how"}"
		await 10 grep -q "Password for guest: " "$BATS_TEST_TMPDIR/asked.out"
		await 10 interrupts "$asked_pid"
		expect_status 254 asked
	done
}

@test "--ask-password asks on the terminal, and fails without one" {
	run -78 setsid send --ask-password x </dev/null
	[[ $output == "send: cannot ask for the password: "* ]]
}

@test "another user is not sent the first one's password" {
	run -77 send --username somebody x
	[[ $output == "send: cannot log in to "*" as 'somebody': no password was given; use --password-file or --ask-password" ]]
}

@test "the password of --url is not among the arguments" {
	mkfifo "$BATS_TEST_TMPDIR/fifo"
	spawn sender send -q hidden -l -f "$BATS_TEST_TMPDIR/fifo" \
		-u "amqp://guest:S3CRET-canary@127.0.0.1:1" -u "$AMQP_URL"
	exec 7>"$BATS_TEST_TMPDIR/fifo"
	echo one >&7
	await 5 holds 1 hidden
	run -1 grep -aq S3CRET "/proc/$sender_pid/cmdline"
	exec 7>&-
	expect_status 0 sender
}

@test "certificates need an amqps URL" {
	local option

	for option in --tls-ca=x --tls-cert=x --tls-key=x; do
		run -64 send "$option" y
		[ "$output" = "send: cannot use ${option%=x}: it needs an amqps:// URL, not amqp://" ]
	done
	for option in cacert=--tls-ca cert=--tls-cert key=--tls-key; do
		run -64 send "--${option%=*}" x y
		[[ $output == "send: cannot use ${option#*=}: "* ]]
	done
	run -64 send --sasl=external y
	run -64 send --sasl=magic y
}

# bats test_tags=slow
@test "-v says what each program is connected to" {
	local words
	for words in 'emit_log -v x' 'work-publish -q met -v x' 'worker -q met -v -c 1 true' 'send -q met -v x' \
		'move -v met met2' 'queue stat -v met2' 'receive -q met2 -v -c 1' 'receive_logs -v --idle-timeout 10ms' \
		'rpc-call -q nowhere -v x'; do
		queue declare met2
		# shellcheck disable=SC2086
		run $words
		[[ ${lines[0]} == "${words%% *}: connected to "*" port "*", RabbitMQ "[0-9]* ||
			${lines[0]} == "queue stat: connected to "* ]]
	done
	run -0 receive -q met2 --until-empty
	[ -z "$output" ]
}

@test "who waits on a terminal hears for what, and what to do" {
	spawn late /usr/bin/python3 "$tests/helpers/terminal.py" 'exec send -u amqp://127.0.0.1:1 x'
	await_log '^send: cannot connect to 127.0.0.1:1: .*; still trying (--wait sets the time limit)$' \
		"$BATS_TEST_TMPDIR/late.out"
}

# bats test_tags=slow
@test "a slow link is not reported as a failure to connect" {
	need_steady_broker
	cd "$BATS_TEST_TMPDIR"
	declare_queue slow_link
	spawn_proxy --delay 0.9
	run -0 on_terminal "send -u $through$vhost -q slow_link x"
	[ "$output" = " [x] Sent 'x'" ]
}

@test "ports of RabbitMQ that do not speak AMQP are named" {
	run send -u amqp://127.0.0.1:15672 --connect-timeout 200ms x
	[[ $output == *" (15672 is the port of the management UI, 5672 that of AMQP)" ]]
	run send -u amqp://127.0.0.1:15692 --connect-timeout 200ms x
	[[ $output == *" (15692 is the port of the metrics, 5672 that of AMQP)" ]]
}

# bats test_tags=timing
@test "the management port is suggested as the cause, whatever its number" {
	need_control management
	address=$("$broker" management-url)
	address=${address#*://}
	run -69 send -u "amqp://${address%%/*}" --connect-timeout 2 x
	hint='the port is open but does not answer in AMQP; is it that of the management UI?'
	[[ $address != *:15672* ]] || hint='15672 is the port of the management UI, 5672 that of AMQP'
	[[ $output == "send: no answer from "*": timed out ($hint)" ]]
}

# bats test_tags=slow
@test "a connection that the broker cuts is made again, and every line arrives" {
	need_control ctl
	drop cut
	mkfifo "$BATS_TEST_TMPDIR/fifo"
	spawn sender send -q cut -l -v -f "$BATS_TEST_TMPDIR/fifo"
	exec 7>"$BATS_TEST_TMPDIR/fifo"
	for line in $(seq 200); do
		echo "$line"
		sleep 0.01
	done >&7 3>&- &
	await 30 holds 50 cut
	"$broker" ctl close_all_connections --vhost "${VHOST:-/}" bye >/dev/null
	await_log "send: .*CONNECTION_FORCED.*; connecting again$" "$BATS_TEST_TMPDIR/sender.err"
	await_log "send: reconnected after " "$BATS_TEST_TMPDIR/sender.err"
	exec 7>&-
	expect_status 0 sender 60
	n=$(depth cut)
	[ "$n" -ge 200 ]
	[ "$(peer get cut "$n" | sort -nu | wc -l)" = 200 ]
}

# Limits are no credentials: somebody may leave room.

limit() { # vhost | user, and what to set; afterwards the test forgets it
	need_control ctl
	[ -n "$VHOST" ] || skip "no virtual host of our own"
	"$broker" ctl set_vhost_limits -p "$VHOST" "$1"
}

unlimit() {
	"$broker" ctl clear_vhost_limits -p "$VHOST"
}

# bats test_tags=slow
@test "a limit of connections is waited for, then 69; when there is room, 0" {
	limit '{"max-connections": 0}'
	run send -q limited --connect-timeout 3 x
	spawn waits send -q limited --connect-timeout 300 --timeout 300 y
	[ "$status" -eq 69 ]
	[[ $output == *"connection limit (0) is reached"* ]]
	unlimit
	expect_status 0 waits 20
}

# The broker often still counts a channel that it has closed, so each run is likely to meet the limit.
# bats test_tags=timing
@test "one channel is enough for declarations that the broker refuses at first" {
	need_control ctl
	queue declare --queue-type quorum one_channel
	add_guest rmq-test-one_channel '.*' '.*' '.*'
	"$broker" ctl set_user_limits rmq-test-one_channel '{"max-channels": 1}'
	for i in {1..5}; do
		seq 3 | send -u "$guest_url" -l -q "one_channel.$i" --connect-timeout 5
		work-publish -u "$guest_url" -q one_channel --connect-timeout 5 x
		[ "$(depth "one_channel.$i")" -eq 3 ]
	done
	delete_guest rmq-test-one_channel
	await_depth 10 5 one_channel
}

# bats test_tags=slow
@test "a limit of queues is waited for, then 69" {
	limit '{"max-queues": 0}'
	run send -q "unlimited_$RANDOM" --connect-timeout 3 x
	unlimit
	[ "$status" -eq 69 ]
	[[ $output == *"queue limit in vhost "*" (0) is reached"* ]]
}

# bats test_tags=slow
@test "a token that is too long, frames that are too small: 78 with the reason, unless the broker takes them" {
	(umask 077 && printf '%09000d' 0 >"$BATS_TEST_TMPDIR/token")
	run -78 send -u "${AMQP_URL/:guest@/@}" --password-file "$BATS_TEST_TMPDIR/token" x
	[[ $output == *": the password or token is too long for this broker "* ]]
	run send -u "$AMQP_URL?frame_max=4096" -q small x
	[ "$status" -eq 0 ] || {
		[ "$status" -eq 78 ]
		[[ $output == *": frame_max is too small for this broker, it needs 8192 "* ]]
	}
}

@test "who may not declare sends to the queue that is there, but not with --declare=strict: 77" {
	need_control ctl
	declare_queue granted
	add_guest rmq-test-sender
	run -0 send -q granted -u "$guest_url" task
	run -77 send -q granted -u "$guest_url" --declare=strict task
	delete_guest rmq-test-sender
	[[ $output == "send: cannot declare queue 'granted': ACCESS_REFUSED"* ]]
}

@test "a host that refuses us is not the only one" {
	local rest=${AMQP_URL#*@}
	run -0 send -u "amqp://nobody:wrong@$rest" -u "$AMQP_URL" x
	run -77 send -u "amqp://nobody:wrong@$rest" -u "amqp://nobody:other@$rest" x
}

@test "a password that was asked for is one user's" {
	(umask 077 && echo wrong >"$BATS_TEST_TMPDIR/password")
	run -0 send -u amqp://somebody@127.0.0.1:1 -u "$AMQP_URL" --password-file "$BATS_TEST_TMPDIR/password" x
}
