# SPDX-License-Identifier: MIT
# The command of worker --pass-url, expect or sandbox reaches the same broker as the same user.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	if "$broker" can ctl && [ -n "$VHOST" ]; then
		"$broker" vhosts "${VHOST}_other"
		"$broker" ctl eval "U = <<\"rmq-test-exported\">>, Me = <<\"test\">>,
			catch rabbit_auth_backend_internal:add_user(U, <<\"se/cret\">>, Me),
			rabbit_auth_backend_internal:set_tags(U, [administrator], Me),
			[rabbit_auth_backend_internal:set_permissions(U, V, <<\".*\">>, <<\".*\">>, <<\".*\">>, Me) ||
			    V <- [<<\"$VHOST\">>, <<\"${VHOST}_other\">>]]." >/dev/null
	fi
}

teardown_file() {
	if "$broker" can ctl && [ -n "$VHOST" ]; then delete_guest rmq-test-exported; fi
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	need_control ctl vhosts management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL no_proxy='*' XDG_CONFIG_HOME=$PWD
	q=exported_$BATS_TEST_NUMBER address=${AMQP_URL##*@}
	umask 077
	echo se/cret >password
}

teardown() { end_spawned; }

# Sets `tls_port` to that of a TLS listener in front of the broker.
spawn_tls() {
	"$broker" certs tls
	spawn tls socat -d -d OPENSSL-LISTEN:0,bind=127.0.0.1,fork,verify=0,cert=tls/server.pem,key=tls/server.key \
		"TCP:${address%%/*}"
	await_log 'listening on' tls.err
	tls_port=$(sed -n '/listening on/{s/.*://p;q}' tls.err)
}

@test "for any variable, context and options" {
	spawn_tls
	"$BATS_TEST_DIRNAME/exported.py" "$q" "$tls_port" "$([ -n "${RMQ_SOAK:-}" ] && echo 300 || echo 36)"
}

@test "--pass-url replaces an AMQP_URL that leads elsewhere" {
	url=$AMQP_URL
	seq 3 | send -l -q "$q"
	for inherited in "${url}_other" "$url" ''; do
		AMQP_URL=$inherited run -0 worker -u "$url" -q "$q" -c 1 --pass-url -- printenv AMQP_URL
		[ "$output" = "$url" ]
	done
}

@test "a URL that is still right stays as it was written, beside TLS options too" {
	spawn_tls
	url=amqps://rmq-test-exported:se%2fcret@localhost:$tls_port/$VHOST
	work-publish -q "$q" x
	AMQP_URL=$url run -0 worker --tls-ca tls/ca.pem --connection-name w --heartbeat 5 -q "$q" -c 1 --pass-url -- \
		sh -c 'send -q "$AMQP_QUEUE" - && echo "$AMQP_URL"'
	[ "$output" = "$url" ]
}

@test "a job reads a changed password file, keeps its password without one, and uses neither for another URL" {
	cat >job <<-'END'
		echo wrong >password
		queue stat "$AMQP_QUEUE"; echo $? >>statuses
		mv password away
		queue stat "$AMQP_QUEUE"; echo $? >>statuses
		echo se/cret >password
		AMQP_URL=$1 queue stat "$AMQP_QUEUE"; echo $? >>statuses
	END
	work-publish -q "$q" x
	AMQP_URL=amqp://rmq-test-exported@$address worker --password-file password -q "$q" -c 1 --pass-url -- \
		sh job "amqp://rmq-test-exported:wrong@$address"
	[ "$(xargs <statuses)" = '77 0 77' ]
}

@test "move reads its target from a variable only when told to, and no command sees that" {
	export AMQP_TARGET_URL=amqp://rmq-test-exported:se%2fcret@${address}_other
	seq 3 | send -l -q "$q"
	queue declare "$q.here"
	queue declare -u "$AMQP_TARGET_URL" "$q"
	move -c 1 "$q" "$q.here"
	[ "$(worker -q "$q.here" -c 1 --pass-url sh -c 'cat; env | grep cret; true')" = 1 ]
	OTHER=$AMQP_TARGET_URL move -c 1 --target-url env:OTHER --judge 'sh -c "! env | grep cret"' "$q" "$q"
	move --target-url env:AMQP_TARGET_URL "$q" "$q"
	[ "$(receive -u "$AMQP_TARGET_URL" -q "$q" --until-empty | xargs)" = '2 3' ]
	queue declare "$q.back"
	move --target-url env:AMQP_URL "$q" "$q.back"
	run -64 move --target-url env:UNSET "$q" "$q"
	[[ $output == 'move: --target-url=env:UNSET: the variable is not set'* ]]
}

@test "expect's own user does not replace the command's login" {
	login=${AMQP_URL#*//} login=${login%%@*}
	echo "${login#*:}" >watcher
	AMQP_URL=amqp://rmq-test-exported:se%2fcret@$address run -0 expect --username "${login%%:*}" \
		--password-file watcher -e amq.topic -W 60 -- send -e amq.topic --user-id rmq-test-exported x
	[ "$output" = "expect: warning: the command keeps its login as 'rmq-test-exported'; --username applies only to expect" ]
}
