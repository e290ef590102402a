# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# exchange route: where a message would go, and why it would not arrive. tests/topologies has generated cases.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL LC_ALL=C no_proxy='*'
	queues=()
}

# Our own bind refuses a header that the mode ignores.
listen_as_pika() { # QUEUE EXCHANGE MODE MEMBERS
	queue declare "$1"
	peer bind "$1" "$2" '' "{$4, \"x-match\": \"$3\"}"
	queues+=("$1")
}

listen() { # QUEUE EXCHANGE [KEY] [OPTION...]
	queue declare "$1"
	queue bind "$@"
	[[ " ${queues[*]} " == *" $1 "* ]] || queues+=("$1")
}

# The prediction is QUEUES, and a real message then reaches just these among the queues of listen.
reaches() { # QUEUES EXCHANGE KEY [OPTION...]
	local name arrived=()
	run --separate-stderr exchange route "${@:2}"
	[[ $status -eq $((${#1} == 0)) && ${lines[*]} == "$1" && -z $stderr ]] || { echo "$status $output $stderr"; false; }
	send --require-route=no -e "$2" -r "$3" "${@:4}" probe
	for name in $(printf '%s\n' "${queues[@]}" | sort); do
		[ -z "$(receive -q "$name" --until-empty)" ] || arrived+=("$name")
	done
	[ "${arrived[*]}" = "$1" ]
}

shows() { # STATUS WORDS; the expected text is standard input
	run "-$1" on_terminal "$2"
	diff - <(echo "$output")
}

set_policy() { # EXCHANGE DEFINITION
	need_control ctl
	"$broker" ctl set_policy -p "${VHOST:-/}" --apply-to exchanges "for-$1" "^$1\$" "$2" >/dev/null
}

# The mock has one exchange x of this type, whose only binding with the key "k" leads to the queue q.
use_mock() { # TYPE
	spawn mock /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await 5 test -s mock.out
	AMQP_MANAGEMENT_URL=http://127.0.0.1:$(cat mock.out)/route-$1
}

@test "a pipe gets each queue once, sorted, and nothing is published" {
	exchange declare shop topic
	listen shop.b shop 'order.#'
	listen shop.b shop '*.new'
	listen shop.a shop 'order.*'
	listen shop.Z shop '#.new'
	run -0 exchange route shop order.new
	[ "$output" = $'shop.Z\nshop.a\nshop.b' ]
	[ "$(depth shop.a)" -eq 0 ]
	reaches shop.b shop order
	reaches '' shop orders.old
	run -1 exchange route shop
	[ -z "$output" ]
}

@test "a missing exchange gives 67, and an internal one a warning" {
	run -67 exchange route absent key
	[ "$output" = "exchange route: cannot route via exchange 'absent': there is no such exchange" ]
	exchange declare --internal inner fanout
	listen inner.q inner
	run -0 exchange route inner
	[ "$output" = "exchange route: warning: exchange 'inner' is internal, so clients cannot publish to it"$'\ninner.q' ]
}

@test "direct, fanout and default exchanges, also with CC and BCC" {
	exchange declare keyed direct
	exchange declare all fanout
	listen keyed.a keyed a
	listen keyed.b keyed b
	listen keyed.any keyed '#'
	listen keyed.a all ignored
	reaches keyed.a keyed a
	reaches keyed.a all other
	reaches 'keyed.a keyed.b' keyed none -H 'CC:json=["a", 7]' -H 'BCC:json=["b"]'
	reaches keyed.b '' keyed.b
	reaches 'keyed.a keyed.b' '' keyed.b -H 'BCC:json=["keyed.a", "absent"]'
	reaches '' '' absent
	shows 0 "exchange route '' keyed.b" <<-'END'
		'' (direct)
		`- keyed.b -> queue keyed.b
	END
	run -1 on_terminal "exchange route '' keyed.c"
	[ "${lines[0]}${lines[1]}" = "'' (direct)|- no queue has the key as its name" ]
	run -64 exchange route -H CC=a keyed b
	[[ $output == *"the broker accepts CC only as an array; use -H 'CC:json=[\"KEY\"]'"* ]]
}

@test "headers have types, and only the modes with -with-x compare x- headers" {
	exchange declare heads headers
	for mode in all any all-with-x any-with-x; do listen_as_pika "$mode" heads "$mode" '"n": 1, "x-zone": "eu"'; done
	reaches 'all any any-with-x' heads '' -H n:int=1
	reaches 'all all-with-x any any-with-x' heads '' -H n:int16=1 -H x-zone=eu
	reaches any-with-x heads '' -H n=1 -H x-zone=eu
	reaches '' heads '' -H n=1
	reaches '' heads '' -H 'n:json=[1]'
	reaches '' heads ''
}

@test "a comparison that depends on a type which the API omits gives 75" {
	exchange declare typed headers
	listen typed.void typed --arg a:void=
	listen typed.number typed --arg n:int=1
	listen typed.text typed --arg t=1
	for header in a=1 n:double=1 n:time=1; do
		run -75 --separate-stderr exchange route typed -H t=1 -H "$header"
		[ "$output" = typed.text ]
		[ "$stderr" = "exchange route: warning: cannot tell where exchange 'typed' routes the message: a header's type decides: the management API does not show the types in bindings" ]
	done
	reaches '' typed '' -H n:double=1.5
}

@test "a terminal gets the matching bindings, also around a cycle" {
	exchange declare ring.a topic
	exchange declare ring.b headers
	exchange bind ring.b ring.a 'order.#'
	exchange bind ring.a ring.b
	listen ring.eu ring.b --arg region=eu
	listen ring.paid ring.a order.paid
	reaches ring.eu ring.a order.new -H region=eu
	shows 0 'exchange route -H region=eu ring.a order.new' <<-'END'
		ring.a (topic)
		|- order.# -> exchange ring.b (headers)
		|  |- -> exchange ring.a (topic) ...
		|  `- {"region":"eu","x-match":"all"} -> queue ring.eu
		`- unmatched: 1 (list with -v)
	END
	shows 1 'exchange route ring.a order.new' <<-'END'
		ring.a (topic)
		|- order.# -> exchange ring.b (headers)
		|  |- -> exchange ring.a (topic) ...
		|  |- the matching bindings lead to no queue
		|  `- unmatched: {"region":"eu","x-match":"all"} (region is missing) -> queue ring.eu
		|- the matching bindings lead to no queue
		`- unmatched: order.paid -> queue ring.paid
	END
}

@test "ten unmatched bindings are shown, those most like the key first" {
	exchange declare wide direct
	for key in a{1..11} order.paid; do listen wide.q wide "$key"; done
	run -1 on_terminal 'exchange route wide order.new'
	[ "${lines[1]}" = '|- no binding matches' ]
	[ "${lines[2]}" = '|- unmatched: order.paid -> queue wide.q' ]
	[ "${lines[12]}" = '`- unmatched: 2 more' ]
	[ "${#lines[@]}" -eq 13 ]
	run -1 on_terminal 'exchange route -v wide order.new 2>/dev/null'
	[ "$(sort -u <<<"$output" | grep -c 'unmatched: .* -> queue wide.q')" -eq 12 ]
	[ "${#lines[@]}" -eq 14 ]
}

@test "beside a queue that matches, unmatched bindings are counted, and -v lists them" {
	exchange declare audited topic
	listen audit audited '#'
	listen invoices audited order.paid
	listen mail audited user.new
	shows 0 'exchange route audited order.new' <<-'END'
		audited (topic)
		|- # -> queue audit
		`- unmatched: 2 (list with -v)
	END
	shows 0 'exchange route -v audited order.new 2>/dev/null' <<-'END'
		audited (topic)
		|- # -> queue audit
		|- unmatched: order.paid -> queue invoices
		`- unmatched: user.new -> queue mail
	END
	[ "$(exchange route -v audited order.new)" = audit ]
}

@test "a headers binding names its first header that does not match, and the ignored ones" {
	for mode in all any all-with-x; do
		exchange declare "why.$mode" headers
		listen_as_pika why "why.$mode" $mode '"a": 1, "b": true, "x-zone": "eu"'
	done
	while IFS='|' read -r words remark; do
		run on_terminal "exchange route why.$words" </dev/null
		[ "${lines[-1]#*\} }" = "($remark) -> queue why" ]
	done <<-'END'
		all|a is missing, x-zone is ignored
		all -H a=1|a has another type, x-zone is ignored
		all -H a:int16=2|a differs, x-zone is ignored
		all -H a:int=1 -H b:bool=false|b differs, x-zone is ignored
		any -H b:bool=true|x-zone is ignored
		all-with-x -H a:int=1 -H b:bool=true|x-zone is missing
	END
}

@test "an alternate exchange gets nothing if a binding matches, even one that leads nowhere" {
	exchange declare spare fanout
	exchange declare --alternate-exchange spare front topic
	exchange declare --alternate-exchange gone empty direct
	exchange bind empty front 'order.#'
	listen spare.q spare
	reaches spare.q front other
	reaches '' front order.new
	shows 0 'exchange route front other' <<-'END'
		front (topic)
		|- no binding matches
		|- unmatched: order.# -> exchange empty
		`- -> alternate spare (fanout)
		   `- -> queue spare.q
	END
	shows 1 'exchange route front order.new' <<-'END'
		front (topic)
		|- order.# -> exchange empty (direct)
		|  |- it has no bindings
		|  `- -> alternate gone (missing)
		`- alternate spare is not used: a binding matches, but leads to no queue
	END
	run -67 send -e front -r order.new lost
	[[ $output == *": no queue receives it (NO_ROUTE; see 'rmq exchange route')" ]]
}

@test "a policy sets an alternate exchange unless an argument does, and list shows it only on a terminal" {
	for name in by.policy by.argument; do
		exchange declare "$name" fanout
		listen "$name.q" "$name"
	done
	exchange declare ruled direct
	exchange declare --alternate-exchange by.argument overruled direct
	set_policy '.*ruled' '{"alternate-exchange": "by.policy"}'
	reaches by.policy.q ruled key
	reaches by.argument.q overruled key
	add_guest rmq-test-router '' '' ''
	"$broker" ctl set_user_tags rmq-test-router management
	AMQP_URL=$guest_url run exchange route ruled key
	delete_guest rmq-test-router
	[ "$status $output" = '0 by.policy.q' ]
	shows 0 'exchange list ruled' <<-'END'
		ruled (direct, policy for-.*ruled)
		`- -> alternate by.policy (fanout)
		   `- -> queue by.policy.q
	END
	[ "$(exchange list ruled | tr '\t' ,)" = ruled,direct,durable,,,, ]
	[[ $(exchange list -J ruled) == *'"bindings":[]}' && $(on_terminal 'exchange list -J ruled') == *'"bindings":[]}' ]]
}

@test "a plugin's exchange type gives the certain queues, a warning and 75" {
	use_mock x-random
	run -75 --separate-stderr exchange route entry k
	[ "$output" = certain ]
	[ "$stderr" = "exchange route: warning: cannot tell where exchange 'x' routes the message: its type is not direct, fanout, topic or headers: x-random" ]
	run -75 on_terminal 'exchange route x k 2>/dev/null'
	[ "${lines[1]}${lines[2]}" = '|- may match: k -> queue q`- unknown: its type is not direct, fanout, topic or headers' ]
}

@test "an unreadable policy gives 75 where it could set the alternate exchange" {
	use_mock direct
	run -75 --separate-stderr exchange route entry other
	[ "$output" = certain ]
	[[ $stderr == *"cannot tell where exchange 'x' routes the message: its policy cannot be read: "*'HTTP 401'* ]]
	run -0 exchange route entry k
	[ "$output" = $'certain\nq' ]
	[[ $(on_terminal 'exchange list x') == 'x (direct, unreadable policy secret)'* ]]
	run -75 exchange route --management-url "${AMQP_MANAGEMENT_URL/direct/topic}" x other
	[[ $output == *'its policy cannot be read: the management API does not list it' ]]
}

@test "10,000 patterns with many # take no exponential time" {
	use_mock topic
	run -1 timeout 60 exchange route patterns "$(printf 'a.%.0s' {1..127})a"
	run -0 timeout 60 exchange route patterns a.a.a.a.a.a.a.a.a.a.a.a.9999
	[ "$output" = q9999 ]
}

@test "a chain that is deeper than the tree is shown to its end" {
	for i in {0..9}; do exchange declare "deep$i" fanout; done
	for i in {1..9}; do exchange bind "deep$i" "deep$((i - 1))"; done
	listen $'deep\e[2J' deep9
	run -0 on_terminal 'exchange route deep0'
	[[ ${lines[8]} == *'exchange deep8 (fanout) ...' && ${lines[9]} == 'deep8 (fanout)' ]]
	[ "${lines[11]}" = '   `- -> queue deep\033[2J' ]
}

@test "Tab completes the exchange's name, but not the key" {
	exchange declare completed topic
	await 60 sh -c 'rmq __complete comp exchange route -H a=b | grep -x completed'
	[ -z "$(rmq __complete comp exchange route completed)" ]
	exchange route --help | grep -e '-H, --header'
}
