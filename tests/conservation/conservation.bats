# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Generated sequences of commands lose and duplicate no message. RMQ_SOAK=1 searches for ten minutes with a random
# seed; RMQ_CONSERVATION holds further options for run.py, such as "--seed 7 --queues quorum".

bats_require_minimum_version 1.5.0
load ../broker

# The consumer timeout applies to a whole broker, so those scenarios get a node of their own.
impatient() { # COMMAND
	local settings='-rabbit consumer_timeout 1000 channel_tick_interval 200 quorum_tick_interval 200'
	BROKER_DIR=$BATS_FILE_TMPDIR/impatient BROKER_BACKEND=private BROKER_MANAGEMENT=no BROKER_ERL_ARGS=$settings \
		AMQP_URL='' "$broker" "$@" 3>&-
}

teardown_file() { impatient down; }

setup_file() {
	new_vhost
	TIMEOUT_URL=$(impatient up) || echo '# no consumer timeouts, because no private node can be started' >&3
	export TIMEOUT_URL
	[ -n "$VHOST" ] || return 0
	"$broker" vhosts "${VHOST}_policy" "${VHOST}_quorum"
	"$broker" ctl set_policy -p "${VHOST}_policy" --apply-to queues limit '^c[0-9a-f]+$' '{"delivery-limit": 3}'
	export POLICY_URL=${AMQP_URL}_policy
	[[ $(peer version) != 3.* ]] || return 0
	"$broker" ctl update_vhost_metadata "${VHOST}_quorum" --default-queue-type quorum
	export DEFAULT_TYPE_URL=${AMQP_URL}_quorum
}

@test "every message is processed, still queued, or dead-lettered for a reason" {
	local -a options
	read -r -a options <<<"${RMQ_SOAK:+--seconds 600 --seed $RANDOM} ${RMQ_CONSERVATION:-}"
	cd "$BATS_TEST_TMPDIR"
	run -0 /usr/bin/python3 "$tests/conservation/run.py" "${options[@]}" || { echo "$output"; false; }
	echo "# $output" >&3
}
