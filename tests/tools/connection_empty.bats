# SPDX-License-Identifier: MIT
# An empty connection option or variable, as from an unset shell variable, never selects another broker.
# shellcheck disable=SC2154 # variables of broker.bash
# shellcheck disable=SC2030,SC2031 # each case sets its own variables

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=connection_empty_$BATS_TEST_NUMBER
	export XDG_CONFIG_HOME=$PWD no_proxy='*'
	unset AMQP_CONTEXT RABBITMQ_URL CLOUDAMQP_URL AMQP_MANAGEMENT_URL
	mkdir rmq-tools
	umask 077
	printf '%s\n' '[other]' 'url = amqp://127.0.0.2:2' '[parts]' 'server = 127.0.0.3:3' >rmq-tools/config
}

# Without a network, a wrong choice cannot reach a broker at the default address.
tries() { # ADDRESS ARG...
	unshare --map-root-user --net true || skip "no network namespaces here"
	run -69 unshare --map-root-user --net rmq queue "${@:2}" --connect-timeout 500ms
	[[ ${lines[-1]} == *"$1: "* ]]
}

@test "an empty server is refused on the command line, and ignored in a configuration" {
	for option in --context --server --host; do
		run -64 rmq queue purge "$option" '' q
		[[ $output == "rmq queue purge: ${option/host/server}=: needs a value; is a variable empty?"* ]]
	done
	for key in server host; do
		printf '%s\n' "[$key]" 'url = amqp://127.0.0.4:4' "$key =" >>rmq-tools/config
		tries 127.0.0.4:4 purge --context $key q
		[ "${lines[0]}" = "rmq queue purge: warning: --$key is empty, so it is ignored" ]
	done
}

@test "an empty variable counts as unset" {
	export AMQP_URL='' RABBITMQ_URL='' CLOUDAMQP_URL='' AMQP_CONTEXT='' AMQP_MANAGEMENT_URL=''
	for variable in AMQP_URL RABBITMQ_URL CLOUDAMQP_URL; do
		export "$variable=amqp://127.0.0.4"
		tries 127.0.0.4:5672 purge q
		[ "${#lines[@]}" -eq 1 ]
		tries 127.0.0.4:15672 list
		export "$variable="
	done
	AMQP_CONTEXT=other tries 127.0.0.2:2 purge q
	tries localhost:5672 purge q
}

@test "other empty options fail, except for the connection's name" {
	fill "$q" 3
	for row in 64:{url,port,password-command,sasl,heartbeat,connect-timeout,wait,retry-time} \
		77:{vhost,username} 78:password-file; do
		run "-${row%:*}" queue purge "--${row#*:}=" "$q"
		[ "${#lines[@]}" -eq 1 ]
	done
	run -78 queue list --management-url=
	run -0 queue stat --connection-name= "$q"
	[ "$output" = "$q 3 0" ]
}

@test "an empty certificate option fails" {
	need_control tls
	for option in --tls-{ca,cert,key}; do
		run -78 queue wait --ready -u "$("$broker" tls-url)" "$option="
	done
}

# Runs the command of action.yml as GitHub would, but without a network.
action() { # INPUT=VALUE...
	GITHUB_ACTION_PATH=$tests/.. GITHUB_PATH=$PWD/path RMQ_BIN=$(dirname "$(command -v rmq)") \
		unshare --map-root-user --net /usr/bin/python3 - "$@" <<-'END'
		import os, re, sys, yaml
		action = yaml.safe_load(open(os.environ["GITHUB_ACTION_PATH"] + "/action.yml"))
		inputs = {name: it.get("default", "") for name, it in action["inputs"].items()}
		inputs.update(word.split("=", 1) for word in sys.argv[1:])
		step, = [it for it in action["runs"]["steps"] if "run" in it]
		for name, value in step["env"].items():
		    os.environ[name] = re.sub(r"\$\{\{ inputs\.(\w+) }}", lambda m: inputs[m[1]], value)
		os.execlp("bash", "bash", "-c", step["run"])
	END
}

@test "the action uses its url, else the job's AMQP_URL, else the default broker" {
	unshare --map-root-user --net true || skip "no network namespaces here"
	/usr/bin/python3 -c 'import yaml' || skip "no PyYAML"
	AMQP_URL=amqp://127.0.0.4:4 run -69 action timeout=0.5 url=amqp://127.0.0.5:5
	[[ $output == *127.0.0.5:5* ]]
	AMQP_URL=amqp://127.0.0.4:4 run -69 action timeout=0.5
	[[ $output == *127.0.0.4:4* ]]
	unset AMQP_URL
	run -69 action timeout=0.5
	[[ $output == *localhost:5672* ]]
}

@test "--url keeps AMQP_MANAGEMENT_URL only if it is the text of AMQP_URL" {
	local url=amqp://me:secret@127.0.0.4
	export AMQP_MANAGEMENT_URL=http://127.0.0.5:5
	AMQP_URL=$url tries 127.0.0.5:5 list -u "$url"
	AMQP_URL=$url tries 127.0.0.4:15672 list -u "$url/other"
	AMQP_URL=$url tries 127.0.0.4:15672 list -u "$url" -u "$url:5672"
	AMQP_URL=$url tries 127.0.0.3:15672 list -u "$url" --server 127.0.0.3
	AMQP_URL='' RABBITMQ_URL=$url tries 127.0.0.4:15672 list -u "$url"
}
