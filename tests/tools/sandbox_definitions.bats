# SPDX-License-Identifier: MIT
# sandbox --definitions: what it takes from an export, and how it refuses one.

# shellcheck disable=SC2016 # the commands are for another shell

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	need_control management ctl
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL no_proxy='*'
	cat >./get <<-'END'
		#!/usr/bin/python3
		import base64, os, sys, urllib.parse, urllib.request
		url = urllib.parse.urlsplit(os.environ["AMQP_URL"])
		login = base64.b64encode(urllib.parse.unquote(f"{url.username}:{url.password}").encode()).decode()
		request = urllib.request.Request(f"{os.environ['AMQP_MANAGEMENT_URL']}/api/{sys.argv[1]}",
		    headers={"Authorization": f"Basic {login}"})
		sys.stdout.buffer.write(urllib.request.urlopen(request).read())
	END
	chmod +x get
}

teardown() { end_spawned; }

# Loads in.json, and exports the sandbox to out.json.
loads() { # [OPTION...]
	run -0 sandbox "$@" --definitions in.json sh -c './get "definitions/$RMQ_SANDBOX" >out.json'
}

names() { json "sorted(entry['name'] for entry in it['$1'])" out.json; } # LIST

# The file is refused before any request.
refuses() { # STATUS REASON [FILE]
	run "-$1" sandbox -v --definitions "${3:-in.json}" touch ran
	[ "$output" = "sandbox: cannot load the definitions in '${3:-in.json}': $2" ]
	[ ! -e ran ]
}

# The broker refuses in.json, and the virtual host is deleted. Leaves the reason in `output`.
broker_refuses() { # [OPTION...]
	local name
	run -78 sandbox -v "$@" --definitions in.json touch ran
	[ ! -e ran ]
	name=$(sed -n 's|.*PUT .*/api/vhosts/||p' <<<"$output")
	[[ $name == rmq-sandbox-* && $(./get 'vhosts?columns=name') != *"$name"* ]]
	output=$(sed -n "s/^sandbox: cannot load the definitions in 'in.json': //p" <<<"$output")
}

# Runs SETUP in a sandbox, exports it to api.json and ctl.json, and runs CLEANUP. Leaves its name in `exported`.
# rabbitmqctl exports every virtual host, so the case needs the tag "harm" for a broker that no other test changes.
export_after() { # SETUP CLEANUP
	exported=$(sandbox sh -ec 'eval "$1"; ./get "definitions/$RMQ_SANDBOX" >api.json
		"$0" ctl export_definitions - >ctl.json; eval "$2"; echo "$RMQ_SANDBOX"' "$broker" "$@")
}

# Loads a policy with these keys above one with a length limit of 1, and sends 5 messages to a classic and a quorum
# queue. Leaves the numbers that they keep in `lines`.
fill_under_policy() { # KEYS
	cat >in.json <<-END
		{"queues": [{"name": "classic"}, {"name": "quorum", "arguments": {"x-queue-type": "quorum"}}],
		 "policies": [{"name": "upper", "pattern": "", "priority": 1, "definition": {$1}},
		              {"name": "lower", "pattern": "", "priority": 0, "definition": {"max-length": 1}}]}
	END
	run -0 --separate-stderr sandbox --definitions in.json \
		sh -c 'for q in classic quorum; do seq 5 | send -q $q -l && queue purge $q; done'
}

define_shop() {
	exchange declare shop topic
	queue declare 'büro' --queue-type quorum --max-length 7
	queue bind 'büro' shop 'order.#'
	"$broker" ctl set_policy -p "$VHOST" unrouted '^shop$' '{"alternate-exchange": "amq.fanout"}'
}

loads_shop() {
	loads
	[ -z "$output" ]
	[ "$(names exchanges) $(names policies)" = '["shop"] ["unrouted"]' ]
	[ "$(json '[(q["arguments"]["x-queue-type"], q["arguments"]["x-max-length"]) for q in it["queues"]]' out.json)" = \
		'[["quorum", 7]]' ]
	[ "$(sandbox --definitions - sh -c 'send -e shop -r order.new 17 && receive -q büro -c 1' <in.json)" = 17 ]
	[ "$(depth büro)" -eq 0 ]
}

@test "the management API's export of a virtual host is loaded, into the sandbox alone" {
	need_control vhosts
	define_shop
	./get "definitions/$VHOST" >in.json
	loads_shop
}

# bats test_tags=harm
@test "the management API's export of a broker is loaded, into the sandbox alone" {
	need_control vhosts
	define_shop
	./get definitions >in.json
	loads_shop
}

# bats test_tags=harm
@test "an export of rabbitmqctl is loaded" {
	need_control vhosts
	define_shop
	"$broker" ctl export_definitions - >in.json
	loads_shop
}

# bats test_tags=harm
@test "an export of rabbitmqadmin is loaded" {
	need_control vhosts
	command -v rabbitmqadmin || skip "no rabbitmqadmin"
	define_shop
	address=${AMQP_MANAGEMENT_URL#*//} login=${AMQP_URL#*//} login=${login%%@*}
	admin=(rabbitmqadmin --host "${address%:*}" --port "${address##*:}" --username "${login%%:*}" --password "${login#*:}")
	"${admin[@]}" export in.json || "${admin[@]}" definitions export --file in.json # version 1, or 2
	loads_shop
}

# bats test_tags=slow
@test "the recipe for a test from an export passes, and catches a wrong routing key" {
	need_control vhosts
	exchange declare orders topic
	queue declare invoices
	queue bind invoices orders order.new
	./get "definitions/$VHOST" >definitions.json
	queue delete --force invoices
	exchange delete orders
	sed -n '/^rmq sandbox --definitions/,/place-order/p' "$tests/../docs/recipes.md" >recipe
	cat >place-order <<-'END'
		#!/bin/sh
		send --require-route=no -e orders -r "$KEY" '{"id": 17, "total": 42}'
	END
	chmod +x place-order
	KEY=order.new run -0 sh recipe
	KEY=orders.new run -1 sh recipe
	[[ $output == *"'invoices'"* ]]
}

@test "the only virtual host with objects is taken, and among several the URL's" {
	cat >in.json <<-'END'
		{"vhosts": [{"name": "/"}, {"name": "prod"}], "queues": [{"vhost": "prod", "name": "p"}],
		 "exchanges": [{"vhost": "/", "name": "amq.rabbitmq.log", "type": "topic"}]}
	END
	loads --vhost /
	[ -z "$output" ]
	[ "$(names queues)" = '["p"]' ]
	cat >in.json <<-'END'
		{"queues": [{"vhost": "prod", "name": "p"}, {"vhost": "stage", "name": "s"}],
		 "policies": [{"vhost": "dev", "name": "d", "pattern": "", "definition": {"max-length": 1}}],
		 "parameters": [{"vhost": "prod", "component": "vhost-limits", "name": "limits", "value": {}}]}
	END
	loads --vhost stage
	[ -z "$output" ]
	[ "$(names queues) $(names policies)" = '["s"] []' ]
	refuses 65 "it has several virtual hosts; choose one with --vhost: 'prod' 'stage' 'dev'"
}

@test "among several virtual hosts, / is taken with a notice unless it was named" {
	echo '{"queues": [{"vhost": "prod", "name": "p"}, {"vhost": "/", "name": "r"}, {"vhost": "dev", "name": "d"}]}' >in.json
	AMQP_URL=${AMQP_URL%/*} loads
	[ "$output" = "sandbox: took virtual host '/' of 'in.json'; --vhost chooses another: 'prod' 'dev'" ]
	[ "$(names queues)" = '["r"]' ]
	AMQP_URL=${AMQP_URL%/*} loads --vhost /
	[ -z "$output" ]
	AMQP_URL=${AMQP_URL%/*}/%2F loads
	[ -z "$output" ]
}

# bats test_tags=harm
@test "an export that was made beside a listener's exclusive queue is loaded" {
	cat >scene <<-'END'
		queue declare kept && queue bind kept amq.topic kept
		receive_logs_topic -e amq.topic -q listener -x -c 1 -W 60 stop >/dev/null &
		until exchange route amq.topic stop >/dev/null; do kill -0 $! || exit; done
	END
	export_after '. ./scene' 'send -e amq.topic -r stop 1 && wait'
	for file in api.json ctl.json; do
		cp $file in.json
		loads --vhost "$exported"
		[ "$(json '[b["destination"] for b in it["bindings"]]' out.json)" = '["kept"]' ]
		# From RabbitMQ 4.3.8 on, no export has the listener's binding.
		if grep -q '"listener"' $file; then
			[ "$output" = "sandbox: left out the bindings of undefined queues, such as 'listener'; exports omit exclusive queues" ]
		else
			[ -z "$output" ]
		fi
	done
}

@test "an export's binding of an undefined queue is left out with a notice" {
	cat >in.json <<-'END'
		{"rabbit_version": "4.0.5", "queues": [{"name": "kept"}], "bindings": [
		 {"source": "amq.topic", "destination": "kept", "destination_type": "queue", "routing_key": "a"},
		 {"source": "amq.topic", "destination": "listener", "destination_type": "queue", "routing_key": "b"}]}
	END
	loads
	[ "$(json '[b["destination"] for b in it["bindings"]]' out.json)" = '["kept"]' ]
	[ "$output" = "sandbox: left out the bindings of undefined queues, such as 'listener'; exports omit exclusive queues" ]
}

# bats test_tags=harm
@test "an export's missing internal exchange is explained, and loads with the entry that is shown" {
	export_after 'exchange declare --internal "in\"ner" fanout && queue declare q && queue bind q "in\"ner"' true
	run -78 sandbox --vhost "$exported" --definitions ctl.json true
	[[ $output == *"does not define the exchange 'in\"ner'; exports omit internal exchanges, so add it to \"exchanges\" with its type: {"* ]]
	entry=${output#*its type: }
	json "{**it, 'exchanges': [json.loads(r'${entry/TYPE/fanout}')]}" ctl.json >in.json
	run -0 sandbox --vhost "$exported" --definitions in.json exchange route 'in"ner'
	[[ ${lines[0]} == *'is internal'* && ${lines[1]} == q ]]
}

@test "an exported binding whose destination is a predefined exchange is loaded" {
	sandbox sh -c 'exchange declare x fanout && exchange bind amq.topic x && queue declare q &&
		queue bind q amq.topic key && ./get "definitions/$RMQ_SANDBOX"' >in.json
	run -0 sandbox --definitions in.json sh -c 'send -e x -r key 17 && receive -q q -c 1'
	[ "$output" = 17 ]
}

@test "an exported binding's ignored header gives a warning, for a headers exchange only" {
	sandbox sh -c 'queue declare q && for type in direct headers; do exchange declare $type $type &&
		peer.py bind q $type "" "{\"x-region\": \"eu\"}"; done && ./get "definitions/$RMQ_SANDBOX"' >in.json
	loads
	[ "$output" = "sandbox: warning: a binding to exchange 'headers' ignores the header 'x-region'; names that begin with x- need x-match=all-with-x" ]
}

@test "parameters and users are left out, with one notice" {
	cat >in.json <<-'END'
		{"queues": [{"name": "q"}], "users": [{"name": "exported", "password": "x", "tags": ""}],
		 "global_parameters": [{"name": "exported", "value": "x"}],
		 "parameters": [{"component": "vhost-limits", "name": "limits", "value": {"max-queues": 9}},
		                {"component": "shovel", "name": "drain", "value": {"src-uri": "amqp://me:secret@127.0.0.1:1",
		                 "src-queue": "q", "dest-uri": "amqp://", "dest-queue": "q"}}]}
	END
	loads
	[ "$output" = "sandbox: left out the parameters in 'in.json' (shovels, federation upstreams, limits, operator policies)" ]
	[ "$(names queues) $(names parameters)" = '["q"] []' ]
	[[ $(./get users && ./get global-parameters) != *'"exported"'* ]]
}

# bats test_tags=oldbroker
@test "mirroring is left out on RabbitMQ 4, and only there" {
	cat >in.json <<-'END'
		{"policies": [
		  {"name": "mirror", "pattern": "", "definition": {"ha-mode": "exactly", "ha-params": 1}},
		  {"name": "mixed", "pattern": "", "priority": 1,
		   "definition": {"ha-mode": "all", "queue-master-locator": "min-masters", "max-length": 5}}]}
	END
	loads
	keys=$(json 'sorted(key for policy in it["policies"] for key in policy["definition"])' out.json)
	if [[ $(peer version) == 3.* ]]; then
		[ -z "$output" ]
		[ "$keys" = '["ha-mode", "ha-mode", "ha-params", "max-length", "queue-master-locator"]' ]
	else
		[ "${lines[0]}" = "sandbox: left out the mirroring keys of policy 'mirror', because RabbitMQ 4 has no mirrored queues" ]
		[ "${lines[1]}" = "sandbox: left out the mirroring keys of policy 'mixed', because RabbitMQ 4 has no mirrored queues; its other keys do not reach quorum queues or streams" ]
		[ "$keys $(names policies)" = '["max-length", "queue-mode", "queue-mode"] ["mirror", "mixed"]' ]
	fi
}

@test "a mirroring policy still hides a lower one from classic queues, and not from quorum queues" {
	for keys in '"ha-mode": "all"' '"ha-mode": "all", "max-length": 9'; do
		fill_under_policy "$keys"
		[ "${lines[*]}" = '5 1' ]
	done
}

@test "a federation policy loses its keys only without the plugin, and still hides a lower policy" {
	fill_under_policy '"federation-upstream-set": "all"'
	[ "${lines[*]}" = '5 5' ]
	if [[ $("$broker" ctl eval 'rabbit_plugins:active().') == *federation* ]]; then
		[ -z "$stderr" ]
	else
		[ "$stderr" = "sandbox: left out the federation keys of policy 'upper', because the broker lacks the plugin rabbitmq_federation" ]
	fi
	fill_under_policy '"federation-upstream": "a", "ha-mode": "all", "max-length": 3'
	[ "${lines[*]}" = '3 1' ]
}

# bats test_tags=oldbroker
@test "the sandbox gets the virtual host's default queue type" {
	type='"default_queue_type": "quorum"'
	other='{"name": "other", "default_queue_type": "stream"}'
	for settings in "$type" "\"vhosts\": [{\"name\": \"v\", \"metadata\": {$type}}, $other]"; do
		echo "{$settings, \"queues\": [{\"vhost\": \"v\", \"name\": \"defined\"}]}" >in.json
		run -0 sandbox --definitions in.json sh -c 'queue declare later && ./get "definitions/$RMQ_SANDBOX" >out.json'
		if [[ $(peer version) == 3.10.* ]]; then
			[ "$output" = "sandbox: warning: the default queue type 'quorum' does not apply before RabbitMQ 3.11" ]
		else
			[ -z "$output" ]
			[ "$(json '[q["arguments"]["x-queue-type"] for q in it["queues"]]' out.json)" = '["quorum", "quorum"]' ]
		fi
	done
	echo '{"default_queue_type": "undefined", "queues": [{"name": "q"}]}' >in.json
	loads
	[ -z "$output" ]
}

# bats test_tags=oldbroker
@test "the only virtual host's default queue type is read even if it has no objects" {
	echo '{"vhosts": [{"name": "prod", "default_queue_type": "quorum"}], "queues": []}' >in.json
	run -0 sandbox --definitions in.json sh -c 'queue declare later && ./get "definitions/$RMQ_SANDBOX" >out.json'
	if [[ $(peer version) == 3.10.* ]]; then
		[[ $output == *"'quorum' does not apply"* ]]
	else
		[ "$(json '[q["arguments"]["x-queue-type"] for q in it["queues"]]' out.json)" = '["quorum"]' ]
	fi
}

@test "an unknown default queue type is refused" {
	echo '{"default_queue_type": "Quorum", "queues": []}' >in.json
	refuses 78 "the default queue type 'Quorum' is not classic, quorum or stream"
}

@test "what only the broker can create is left out" {
	cat >in.json <<-'END'
		{"queues": [{"name": "amq.gen-1"}, {"name": "q"}], "exchanges": [{"name": "x", "type": "fanout"}],
		 "bindings": [{"source": "amq.rabbitmq.event", "destination": "q", "destination_type": "queue"},
		              {"source": "x", "destination": "amq.gen-1", "destination_type": "queue"},
		              {"source": "amq.topic", "destination": "x", "destination_type": "exchange"}]}
	END
	loads
	[ "$output" = "$(printf "sandbox: left out the %s with names that only the broker can create, such as 'amq.gen-1'\n" \
		queues bindings)" ]
	[ "$(names queues) $(json '[b["source"] for b in it["bindings"]]' out.json)" = '["q"] ["amq.topic"]' ]
}

@test "JSON that is not an export is refused" {
	for text in '{"name": "shop", "version": "1.0.0", "scripts": {}}' '{}' '[{"name": "q"}]'; do
		echo "$text" >in.json
		refuses 65 'it is not an export of RabbitMQ, since it has no list of exchanges, queues, bindings or policies'
	done
	echo '{"queues": {"name": "q"}}' >in.json
	refuses 65 '"queues" is not a list'
	echo '{"queues": [{"name": "q"}, {"nmae": "r"}]}' >in.json
	refuses 65 'entry 2 of "queues" lacks the string "name"'
	echo '{"queues": [{"name": "q"}], "queues": []}' >in.json
	refuses 65 'invalid JSON in line 1, column 36: duplicate object key'
	refuses 66 'No such file or directory' absent.json
	refuses 66 'Is a directory' .
	run -64 sandbox --definitions in.json --prune 1000d
}

@test "a syntax error does not show the password hash beside it" {
	printf '{"users": [\n{"password_hash" "c2VjcmV0"}]}' >in.json
	refuses 65 "invalid JSON in line 2, column 27: ':' expected"
	printf '{"users": [\n{"password_hash": "c2VjcmV0' >in.json
	refuses 65 'invalid JSON in line 2, column 27: premature end of input'
}

@test "a BOM and CRLF are accepted, UTF-16 is named, and the size is limited" {
	printf '\xef\xbb\xbf{\r\n"queues": [{"name": "q"}]\r\n}\r\n' >in.json
	iconv -f UTF-8 -t UTF-16 in.json >wide.json
	run -65 sandbox --definitions wide.json true
	[[ $output == "sandbox: cannot load the definitions in 'wide.json': "*UTF-16*iconv* ]]
	size=$(wc -c <in.json)
	head -c $(((32 << 20) - size)) /dev/zero | tr '\0' ' ' >>in.json
	loads
	[ "$(names queues)" = '["q"]' ]
	echo >>in.json
	refuses 65 'it is larger than 32 MiB; export one virtual host'
}

@test "a binding's missing exchange or queue is named" {
	defined='"exchanges": [{"name": "x", "type": "topic"}], "queues": [{"name": "q"}]'
	while read -r source type destination missing; do
		printf '{%s, "bindings": [{"source": "%s", "destination_type": "%s", "destination": "%s"}]}' \
			"$defined" "$source" "$type" "$destination" >in.json
		refuses 78 "it binds '$destination' to '$source', but does not define the $missing"
	done <<-'END'
		y queue q exchange 'y'
		x queue x queue 'x'
		x exchange q exchange 'q'
	END
}

@test "a missing plugin is named, and the virtual host is deleted even with --keep" {
	[[ $(./get overview) != *x-delayed-message* ]] || skip "the broker has the plugin"
	echo '{"exchanges": [{"name": "x", "type": "x-delayed-message"}]}' >in.json
	broker_refuses --keep
	[ "$output" = "the broker needs the plugin rabbitmq_delayed_message_exchange" ]
	echo '{"policies": [{"name": "p", "pattern": "", "definition": {"shards-per-node": 2}}]}' >in.json
	broker_refuses
	[ "$output" = "the broker needs the plugin rabbitmq_sharding" ]
}

@test "a policy key or queue that the broker refuses or skips is named" {
	echo '{"policies": [{"name": "p", "pattern": "", "definition": {"max-lenght": 1}}]}' >in.json
	broker_refuses
	[ "$output" = "the broker does not know the policy key 'max-lenght'" ]
	echo '{"queues": [{"name": "x-random", "arguments": {"x-message-ttl": "1"}}]}' >in.json
	broker_refuses
	[[ $output == "precondition_failed: invalid arg 'x-message-ttl' for queue 'x-random' "* ]]
	echo '{"queues": [{"name": "q", "auto_delete": true, "arguments": {"x-queue-type": "quorum"}}]}' >in.json
	broker_refuses
	[ "$output" = "the broker skipped the queue 'q'; check that this version and the queue's type allow its settings" ]
}

@test "a member whose type the broker refuses is named" {
	while IFS='|' read -r list members reason; do
		json "{**it, '$list': [{**it['$list'][0], $members}]}" /dev/stdin >in.json <<-'END'
			{"exchanges": [{"name": "x", "type": "topic", "arguments": []}], "queues": [{"name": "q"}],
			 "bindings": [{"source": "x", "destination": "q", "destination_type": "queue"}]}
		END
		broker_refuses
		[ "$output" = "$reason" ]
	done <<-'END'
		queues|"durable": "true"|in the entry 'q' of "queues", "durable" must be true or false, without quotes
		queues|"auto_delete": 0|in the entry 'q' of "queues", "auto_delete" must be true or false, without quotes
		queues|"arguments": {"x-max-length": None}|in the entry 'q' of "queues", an argument must not be null
		exchanges|"arguments": None|in the entry 'x' of "exchanges", "arguments" must be an object, such as {}
		bindings|"routing_key": None|in the binding of 'q' to 'x', "routing_key" must be a string, such as ""
	END
}

# bats test_tags=oldbroker
@test "a bound transient queue that the broker skips is named" {
	type=classic
	if declare_queue transient '{}' '{"durable": false}'; then
		drop transient
		type=quorum
	fi
	cat >in.json <<-END
		{"queues": [{"name": "q", "durable": false, "arguments": {"x-queue-type": "$type"}}],
		 "bindings": [{"source": "amq.topic", "destination": "q", "destination_type": "queue"}]}
	END
	broker_refuses
	[ "$output" = "the broker skipped the queue 'q'; RabbitMQ 4.3, quorum queues and streams need \"durable\": true" ]
}

# bats test_tags=oldbroker
@test "the argument x-queue-master-locator is named where the broker refuses it" {
	echo '{"queues": [{"name": "q", "arguments": {"x-queue-master-locator": "min-masters"}}]}' >in.json
	if declare_queue located '{"x-queue-master-locator": "min-masters"}'; then
		loads
	else
		broker_refuses
		[ "$output" = "the broker skipped the queue 'q'; RabbitMQ 4.3 refuses the argument x-queue-master-locator, so remove it" ]
	fi
}

@test "a failed request keeps the command from running" {
	spawn mock /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await 5 test -s mock.out
	mock=http://127.0.0.1:$(<mock.out)
	echo '{"queues": [{"name": "q"}]}' >in.json
	run -69 sandbox --management-url "$mock/fail-2-500" --definitions in.json touch ran
	[[ $output == 'sandbox: cannot load definitions at '* && $(tail -n 1 mock.out) == DELETE* ]]
	run -77 sandbox --management-url "$mock/fail-0-0" --definitions in.json touch ran # the mock denies exports
	[[ $output == 'sandbox: cannot verify the definitions at '* && $(tail -n 1 mock.out) == DELETE* ]]
	[ ! -e ran ]
}
