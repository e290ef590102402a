# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The recipe of docs/migration.md between two virtual hosts: whole, a second time, and with steps that fail.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load ../manual

setup_file() { new_vhost; }

setup() {
	need_control management vhosts
	command -v curl >/dev/null || skip 'no curl'
	cd "$BATS_TEST_TMPDIR" || return
	target=${VHOST}_new
	"$broker" vhosts "$VHOST" "$target"
	AMQP_MANAGEMENT_URL=$("$broker" management-url) NEW=$("$broker" url "$target")
	export AMQP_MANAGEMENT_URL NEW no_proxy='*'
	code_block api/definitions migration.md |
		sed -e "s|https://old.example:15671\(.*\)/shop|$AMQP_MANAGEMENT_URL\1/$VHOST|" \
		-e "s|https://new.example:15671\(.*\)/shop|$AMQP_MANAGEMENT_URL\1/$target|" >topology
	code_block 'env:NEW orders orders' migration.md >messages
	queue declare orders.dead
	queue declare --dead-letter-exchange '' --dead-letter-routing-key orders.dead orders
	queue bind orders amq.topic 'order.#'
}

teardown() {
	end_spawned
	[ -z "${target:-}" ] || "$broker" rmvhosts "$target"
}

copy_topology() {
	[[ $AMQP_URL =~ //([^:]*):([^@]*)@ ]]
	echo "default login ${BASH_REMATCH[1]} password ${BASH_REMATCH[2]}" >.netrc
	HOME=$PWD sh topology
}

order() { send -e amq.topic -r order.new "$@"; }                                    # [OPTION...] BODY
arrived() { receive -u "$NEW" -q "$1" --until-done -F '%r:%s\n' | paste -sd ' '; } # QUEUE

@test "the recipe moves a work queue and its dead letters, and a second run only what is new" {
	order failed
	worker -q orders --declare=passive --attempts 1 --max-jobs 1 -- false
	order --expiration 0 expired
	await_depth 60 2 orders.dead
	order waiting
	copy_topology
	sh messages
	[ "$(depth orders) $(depth orders.dead)" = '0 0' ]
	order late
	copy_topology
	sh messages
	move -u "$NEW" --to-origin --until-done orders.dead
	send -u "$NEW" -e amq.topic -r order.new bound
	[ "$(arrived orders)" = 'order.new:waiting order.new:late order.new:failed order.new:expired order.new:bound' ]
}

@test "the recipe fails and loses nothing without the topology, or while a consumer holds a message" {
	order held
	run -67 sh messages
	[ "$(depth orders)" = 1 ]
	sed "s|/$VHOST|/${VHOST}_missing|" topology >wrong
	mv topology right
	mv wrong topology
	run ! copy_topology
	mv right topology
	copy_topology
	spawn holder worker -q orders --declare=passive --grace 0 -- sh -c 'touch started; exec sleep 600'
	await 60 test -e started
	order ready
	run -1 sh -c "$(sed 's/-W 60/-W 10/' messages)"
	[[ $output == *"not done: another consumer of queue 'orders' may hold messages"* ]]
	end_spawned
	await_consumers 60 0 orders
	sh messages
	[ "$(arrived orders | tr ' ' '\n' | sort | xargs)" = 'order.new:held order.new:ready' ]
}

@test "the recipe fails while a delayed message is on its way to the old queue, but not for one to another queue" {
	copy_topology
	sed '/queue wait/s/rmq .*orders[.a-z]*/true/' messages >without_waits # they are slow, and see no delayed message
	queue declare unrelated
	send -q unrelated --delay 1024 later
	sh without_waits
	order --delay 1024 later
	run -1 sh without_waits
	queue purge rmq-delay.1024s
	await 60 sh without_waits
}

@test "the target has its own login, which neither a dry run nor a read-only context checks" {
	[[ $AMQP_URL =~ //([^:]*):([^@]*)@ ]]
	local user=${BASH_REMATCH[1]} password=${BASH_REMATCH[2]}
	local anonymous=${NEW/:$password@/@}
	umask 077
	echo "$password" >password
	mkdir rmq-tools
	printf '[old]\nurl = %s\n[new]\nurl = %s\nread-only = yes\n' "$AMQP_URL" "$NEW" >rmq-tools/config
	copy_topology
	order one
	NEW=$anonymous move --dry-run --target-url env:NEW orders orders
	NEW=$anonymous run -77 move --password-file password --target-url env:NEW orders orders
	[[ $output == *"as '$user': no password was given"*'(target broker '* ]]
	XDG_CONFIG_HOME=$PWD run -77 send --context new -q orders refused
	XDG_CONFIG_HOME=$PWD move --context old --target-url env:NEW orders orders
	[ "$(arrived orders)" = order.new:one ]
}
