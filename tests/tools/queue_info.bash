# shellcheck shell=bash disable=SC2034,SC2154 # variables of the tests, of run and of broker.bash
# SPDX-License-Identifier: MIT
# What the tests of queue info share.

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	need_control management
	cd "$BATS_TEST_TMPDIR" || return
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL LC_ALL=C.UTF-8 no_proxy='*' XDG_CONFIG_HOME=$PWD
}

codes() { grep -o '"code":"[a-z_]*' | cut -c 9- | xargs; }  # of the findings in a JSON report
finds() { [ "$(queue info -J "$1" | codes)" = "$2" ]; }     # QUEUE CODES
shows() { queue info "${@:2}" | grep -E "$1"; }             # PATTERN ARG...

says() { # QUEUE TEXT...
	local text
	run -0 queue info "$1"
	for text in "${@:2}"; do [[ $output == *"$text"* ]] || return; done
}

consume() { spawn "$1" /usr/bin/python3 "$tests/tools/queue_info_consumer.py" "$@"; } # QUEUE BEHAVIOUR PREFETCH [channel]

spawn_mock() {
	spawn mock /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await 30 test -s mock.out
	api=http://127.0.0.1:$(cat mock.out)
}

# Waits for the broker's statistics, which change only every few seconds.
soon() { await 60 paced "$@" || { queue info "$2"; false; }; } # finds|says QUEUE ARG...
paced() { "$@" || ! sleep 0.5; }
