# shellcheck shell=bash
# SPDX-License-Identifier: MIT
#
# Keeps the demo, the tests and the benchmark away from the brokers of the user's daily work. Each of them calls
# isolate or isolate_with_notice once, on entry.

url_opt_in='BROKER_BACKEND=url uses the broker of AMQP_URL, where a run can delete queues such as hello, orders and'
url_opt_in+=' bench with their messages, and publish test messages and a system log to existing exchanges'

# Hides every variable and file by which the programs find a broker or its API. BROKER_BACKEND=url keeps AMQP_URL.
isolate() { # CHECKOUT
	local url=${AMQP_URL:-}
	unset "${!AMQP_@}" RABBITMQ_URL CLOUDAMQP_URL RMQ_SANDBOX
	export XDG_CONFIG_HOME=$1/build/empty-config
	[ "${BROKER_BACKEND:-}" != url ] || export AMQP_URL=$url
}

# For a script that starts a broker of its own.
isolate_with_notice() { # CHECKOUT NAME
	[[ -z ${AMQP_URL:-} || ${BROKER_BACKEND:-} == url ]] ||
		echo "$2: ignoring AMQP_URL, and starting a temporary broker" >&2
	isolate "$1"
}

# Call after the failure to install or start a broker, whose status it keeps.
exit_without_broker() { # NAME
	local status=$?
	[ "${BROKER_BACKEND:-}" = url ] || echo "$1: if no broker can be started here, $url_opt_in" >&2
	exit "$status"
}
