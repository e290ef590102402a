# shellcheck shell=bash disable=SC2154 # broker.bash sets $broker
# SPDX-License-Identifier: MIT
# The virtual hosts and the user that scenario.py names. Scenarios that need a missing one are not generated.

prepare_vhosts() {
	new_vhost
	[ -n "$VHOST" ] || return 0
	add_restricted_user
	add_consumer
	add_reader
	"$broker" vhosts "${VHOST}_policy" "${VHOST}_quorum"
	"$broker" ctl set_policy -p "${VHOST}_policy" --apply-to queues limit '^c[0-9a-f]+$' '{"delivery-limit": 3}'
	export POLICY_URL=${AMQP_URL}_policy
	[[ $(peer version) != 3.* ]] || return 0
	"$broker" ctl update_vhost_metadata "${VHOST}_quorum" --default-queue-type quorum
	export DEFAULT_TYPE_URL=${AMQP_URL}_quorum
}

# The least that the manual asks for: read the queues and keys, write to $q and amq.default, configure nothing.
add_restricted_user() {
	add_guest "rmq-test-$VHOST" '' '^(c[0-9a-f]+|amq\.default)$' '^c[0-9a-f]+(\.[0-9a-z]+)*$|^order\.'
	export RESTRICTED_URL=$guest_url
}

# A consumer of what an administrator has returned. To republish such a copy, it must write to the return exchange.
add_consumer() {
	add_guest "rmq-test-$VHOST.consumer" '' '^(c[0-9a-f]+|amq\.default)$|\.rmq-return$' \
		'^c[0-9a-f]+(\.[0-9a-z]+)*$|^order\.'
	export CONSUMER_URL=$guest_url
}

# May only read $q, so the broker denies each copy.
add_reader() {
	add_guest "rmq-test-$VHOST.reader" '' '' '^c[0-9a-f]+$'
	export READER_URL=$guest_url
}

remove_user() {
	local user
	[ -n "${VHOST:-}" ] || return 0
	for user in "rmq-test-$VHOST"{,.consumer,.reader}; do delete_guest "$user"; done
}
