# shellcheck shell=bash disable=SC2154 # the caller sets tests
# SPDX-License-Identifier: MIT
# The environment of a bats file or a Python runner, however it was started.

# shellcheck source=scripts/isolate.bash
. "$tests/../scripts/isolate.bash"

enter_tests() {
	export RMQ_ENTRY=permitted
	"$tests/../scripts/broker" owns-url || RMQ_ENTRY=foreign
	isolate "$tests/.."
	export XDG_STATE_HOME=${BATS_RUN_TMPDIR:-$tests/../build}/state # for the backups of runs that fail on purpose
	# Until the test has its virtual host, nothing may fall back to localhost:5672, not even a teardown.
	export AMQP_URL=${AMQP_URL:-amqp://127.0.0.1:1}

	# A sanitizer's default status is 1, which tests often expect. LeakSanitizer guesses the size of a loaded library's
	# thread-local storage from its address, and crashes if that is 16 bytes into a page.
	export LSAN_OPTIONS=exitcode=99:intercept_tls_get_addr=0 UBSAN_OPTIONS=exitcode=99
	# With wider red zones, small blocks have fewer sizes, and the search for leaks walks 256 kB for each size in use.
	export ASAN_OPTIONS=redzone=256${ASAN_OPTIONS:+:$ASAN_OPTIONS}
}

# Exports AMQP_URL with a new, empty virtual host, and its name as VHOST. If the broker is not under our control, the
# URL stays as it is and VHOST is empty.
enter_vhost() { # NAME
	local broker=$tests/../scripts/broker url
	if [ "$RMQ_ENTRY" = foreign ]; then
		echo "test: cannot use AMQP_URL: it is not the broker of scripts/broker up, so unset it. $url_opt_in" >&2
		return 78
	fi
	if "$broker" can vhosts; then
		VHOST=$1
		"$broker" vhosts "$VHOST" && url=$("$broker" url "$VHOST") || return
	else
		VHOST=
		url=$("$broker" url) || return
		[[ ${url#*://} == */* ]] || url+=/%2F # helpers put others in its place
	fi
	export AMQP_URL=$url VHOST
}
