# SPDX-License-Identifier: MIT
# sandbox: isolation, cleanup, and what reaches the command.

# shellcheck disable=SC2016 # the commands are for another shell

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	need_control management ctl
	api=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL=$api no_proxy='*'
	record='echo "${AMQP_URL##*/}" >>names'
}

teardown() { end_spawned; }

# Prints the HTTP status of a request about a virtual host.
vhost_request() { # METHOD NAME [BODY]
	/usr/bin/python3 - "$api" "$@" <<-'END'
		import base64, http.client, os, sys, urllib.parse
		api, method, name, *body = sys.argv[1:]
		url = urllib.parse.urlsplit(os.environ["AMQP_URL"])
		login = base64.b64encode(urllib.parse.unquote(f"{url.username}:{url.password}").encode()).decode()
		server = http.client.HTTPConnection(urllib.parse.urlsplit(api).netloc)
		server.request(method, f"/api/vhosts/{name}", body[0] if body else None,
		    {"Authorization": f"Basic {login}", "Content-Type": "application/json"})
		print(server.getresponse().status)
	END
}

exists() { [ "$(vhost_request GET "$1")" = 200 ]; }

all_deleted() { # COUNT
	[ "$(sort -u names | grep -cE '^rmq-sandbox-[0-9]{8}T[0-9]{6}Z-[0-9a-f]{12}$')" -eq "$1" ] || return
	for name in $(<names); do [ "$(vhost_request GET "$name")" = 404 ] || return; done
}

# bats test_tags=slow
@test "eight sandboxes at once see only their own messages, and leave nothing" {
	cat >job <<-'END'
		set -e
		seq -f "job $1 message %g" 3 | send -l -q orders
		echo "${AMQP_URL##*/}" >>names
		until [ "$(wc -l <names)" -eq 8 ]; do sleep 0.2; done
		receive -q orders --until-empty
	END
	for i in {1..8}; do spawn "job$i" rmq sandbox -- sh job "$i"; done
	for i in {1..8}; do
		expect_status 0 "job$i" 180
		seq -f "job $i message %g" 3 | diff - "job$i.out"
	done
	all_deleted 8
	run -67 queue stat orders
}

# bats test_tags=core
@test "the status is the command's, and a failure is cleaned up" {
	run -3 sandbox sh -c "$record; exit 3"
	[ -z "$output" ]
	run -137 sandbox sh -c "$record; kill -KILL \$\$"
	run -127 --separate-stderr sandbox -v ./absent
	[[ $stderr == *'sandbox: cannot run ./absent: No such file or directory'* ]]
	sed -n 's|.*DELETE .*/||p' <<<"$stderr" >>names
	all_deleted 3
	run -64 sandbox --keep --prune 1h
	[[ $output == 'sandbox: needs a command to run, as in: sandbox -- ./run-tests'* ]]
}

# bats test_tags=slow
@test "a signal ends the command, then the virtual host is deleted" {
	for signal in INT TERM HUP; do
		spawn "$signal" sandbox sh -c "$record; echo running; exec sleep 600"
	done
	spawn deaf sandbox sh -c "trap '' TERM; $record; echo running; exec sleep 600"
	await_log running deaf.out
	kill -TERM "$deaf_pid"
	for signal in INT TERM HUP; do
		await_log running "$signal.out"
		pid=${signal}_pid
		kill "-$signal" "${!pid}"
		expect_status $((128 + $(kill -l "$signal"))) "$signal"
	done
	expect_status 137 deaf
	[ "$(<deaf.err)" = 'sandbox: killed sh, which was still running 5 s after the signal' ]
	all_deleted 4
}

@test "the command has the terminal, standard input and other descriptors" {
	run -0 on_terminal "sandbox sh -c 'stty -echo </dev/tty && stty echo </dev/tty && echo foreground'"
	[ "$output" = foreground ]
	echo piped | sandbox sh -c 'cat >&7' 7>seven
	[ "$(<seven)" = piped ]
}

@test "a context, a password file and the management URL reach the command" {
	umask 077
	mkdir rmq-tools
	login=${AMQP_URL#*//} login=${login%%@*}
	echo "${login#*:}" >password
	printf '%s\n' '[ci]' "url = amqp://${login%%:*}@${AMQP_URL##*@}-absent" "password-file = $PWD/password" \
		"management-url = $api" >rmq-tools/config
	XDG_CONFIG_HOME=$PWD run -0 env -u AMQP_URL -u AMQP_MANAGEMENT_URL AMQP_CONTEXT=ci RABBITMQ_URL= \
		sandbox sh -c 'send -q inside x && queue list | cut -f 1 && [ "$RABBITMQ_URL" = "$AMQP_URL" ]'
	[ "$output" = inside ]
}

# bats test_tags=core
@test "RMQ_SANDBOX names the virtual host" {
	sandbox sh -c '[ "${AMQP_URL##*/}" = "$RMQ_SANDBOX" ]'
}

# bats test_tags=slow
@test "examples/conftest.py gives each parallel pytest process a sandbox" {
	/usr/bin/python3 -c 'import xdist' || skip "no pytest-xdist"
	cp "$tests/../examples/conftest.py" .
	cat >test_it.py <<-'END'
		import os, subprocess
		VHOST = os.environ["RMQ_SANDBOX"]
		def test_alone():
		    print(VHOST, file=open("names", "a"))
		    subprocess.run(["send", "-q", "orders", VHOST], check=True)
		    assert subprocess.check_output(["receive", "-q", "orders", "--until-empty"], text=True) == VHOST + "\n"
	END
	/usr/bin/python3 -m pytest -q -n 2 --dist each
	await 10 all_deleted 2

	mkdir rmq-tools
	(umask 077 && printf '[ci]\nurl = %s\n' "$AMQP_URL" >rmq-tools/config)
	XDG_CONFIG_HOME=$PWD AMQP_CONTEXT=ci env -u AMQP_URL /usr/bin/python3 -m pytest -q -n 2 --dist each
	await 10 all_deleted 4
}

# Sets `port` to that of a TLS listener in front of an address.
tls_front() { # NAME HOST:PORT
	spawn "$1" socat -d -d OPENSSL-LISTEN:0,bind=127.0.0.1,fork,verify=0,cert=tls/server.pem,key=tls/server.key "TCP:$2"
	await_log 'listening on' "$1.err"
	port=$(sed -n '/listening on/{s/.*://p;q}' "$1.err")
}

# bats test_tags=slow
@test "TLS options reach the command" {
	"$broker" certs tls
	address=${AMQP_URL##*@} login=${AMQP_URL#*//}
	tls_front amqps "${address%%/*}"
	url=amqps://${login%%@*}@localhost:$port
	tls_front https "${api#*//}"
	run -0 sandbox -u "$url" --tls-ca tls/ca.pem --management-url "https://localhost:$port" \
		sh -c 'send -q inside secret && receive -q inside -c 1 && queue list | cut -f 1 && echo "${AMQP_URL%%:*}"'
	[ "$output" = $'secret\ninside\namqps' ]
}

# bats test_tags=slow
@test "--keep leaves the virtual host, and --prune deletes only old ones that sandbox made" {
	run -0 sandbox --keep sh -c "$record"
	kept=$(<names)
	[ "$output" = "sandbox: kept virtual host '$kept'" ]
	old=rmq-sandbox-20200101T000000Z-0123456789a
	tags=$("$broker" ctl -q list_vhosts name tags | sed -n "s/^$kept\t\[\(.*\)\]/\1/p" | tr -d "'")
	vhost_request PUT "${old}0" "{\"tags\": \"$tags\"}"
	vhost_request PUT "${old}1" '{"tags": "production"}'
	vhost_request PUT "${old}2-mine" "{\"tags\": \"$tags\"}"
	run -0 sandbox --prune 1000d echo ran
	[ "$output" = "sandbox: deleted virtual host '${old}0'"$'\nran' ]
	run -0 sandbox --prune 1000d
	[ -z "$output" ]
	run -1 exists "${old}0"
	for name in "$kept" "${old}1" "${old}2-mine"; do [ "$(vhost_request DELETE "$name")" = 204 ]; done
}

@test "a missing tag or plugin is named, and another login can create the virtual host" {
	admin=${AMQP_URL#*//} admin=${admin%%@*}
	add_guest rmq-test-sandboxed
	AMQP_URL=$guest_url run -77 sandbox touch ran
	[ "$output" = "sandbox: cannot create a virtual host at $api: the user lacks the 'administrator' tag (see rabbitmqctl set_user_tags)" ]
	AMQP_URL=$guest_url sandbox --management-url "http://$admin@${api#*//}" queue declare allowed
	run -77 sandbox --management-url "http://rmq-test-sandboxed:wrong@${api#*//}" --prune 1000d
	[[ $output == "sandbox: cannot list virtual hosts at $api: login refused (HTTP 401"* ]]
	delete_guest rmq-test-sandboxed
	run -69 sandbox --management-url http://127.0.0.1:1 touch ran
	[[ $output == *': nothing listens there (enable the plugin rabbitmq_management, or use --management-url)' ]]
	[ ! -e ran ]
}

@test "sandbox waits for a broker that is starting" {
	port=$(/usr/bin/python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
	address=${AMQP_URL##*@}
	spawn job sandbox --server "127.0.0.1:$port" --management-url "$api" send -q inside x
	await_log 'still trying' job.err
	spawn late socat "TCP-LISTEN:$port,bind=127.0.0.1,reuseaddr,fork" "TCP:${address%%/*}"
	expect_status 0 job
}

@test "each write that fails is reported, and what may exist is deleted" {
	spawn mock /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await 5 test -s mock.out
	mock=http://127.0.0.1:$(<mock.out)
	run -69 sandbox --management-url "$mock/fail-1-504" touch ran
	[[ $(tail -n 1 mock.out) == 'DELETE /fail-1-504/api/vhosts/rmq-sandbox-'* ]]
	run -77 sandbox --management-url "$mock/fail-2-403" touch ran
	[[ $output == 'sandbox: cannot grant permissions at '* && $(tail -n 1 mock.out) == 'DELETE /fail-2-403/'* ]]
	run -76 sandbox --management-url "$mock/fail-1-200" touch ran
	[ ! -e ran ]
	run -0 sandbox --management-url "$mock/fail-2-400" true
	[[ $output == *"is not in the broker's internal database, so its authorization backend must allow the virtual host 'rmq-sandbox-"* ]]
	run -76 sandbox --management-url "$mock/fail-3-412" true
	[[ $output == "sandbox: cannot delete virtual host 'rmq-sandbox-"* ]]
	run -0 sandbox --management-url "$mock/fail-3-503" true
	[[ $output == *'; trying again' && $(grep -c '^DELETE /fail-3-503/' mock.out) -eq 2 ]]
	run -0 sandbox --management-url "$mock/fail-3-404" true
}

# bats test_tags=slow,timing
@test "--keep-trying waits for the administrator tag, within the time of --wait" {
	add_guest rmq-test-promoted
	AMQP_URL=$guest_url run -77 sandbox --keep-trying --wait=3 touch ran
	AMQP_URL=$guest_url spawn waiter sandbox --keep-trying touch ran
	await_log "^sandbox: cannot manage virtual hosts at $api: the user lacks the 'administrator' tag .*; trying again$" waiter.err
	"$broker" ctl set_user_tags rmq-test-promoted administrator
	expect_status 0 waiter
	delete_guest rmq-test-promoted
	[ -e ran ]
	[ "$(grep -c 'lacks the' waiter.err)" -eq 1 ]
}
