# SPDX-License-Identifier: MIT
# queue list, exchange list and --watch against a broker.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export LC_ALL=C.UTF-8 no_proxy='*'
}

teardown() { end_spawned; }

need_management() {
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL
}

lists() { # EXPECTED FIELDS ARG...
	[ "$(queue list "${@:3}" | cut -f "$2" | tr '\t\n' ' ,')" = "$1" ]
}

# bats test_tags=slow
@test "queue list shows the messages that a hung consumer holds, and sorts" {
	need_management
	queue declare --queue-type quorum shop.backlog
	queue declare --queue-type classic shop.hung
	seq 7 | send -l -q shop.backlog
	spawn hung receive -q shop.hung --prefetch 400
	await_consumers 60 1 shop.hung
	kill -STOP "$hung_pid"
	seq 400 | send -l -q shop.hung
	await 60 lists 'shop.backlog quorum 7 0 0,shop.hung classic 0 400 1,' 1-5 'shop.*'
	lists shop.hung,shop.backlog, 1 --sort unacked 'shop.*'
	lists shop.hung,shop.backlog, 1 --sort type 'shop.*'
	lists shop.hung, 1 '*p.[gh]u?g'
	lists '' 1 shop
	run -0 queue list -J shop.hung
	[[ $output == '{"queue":"shop.hung","type":"classic","ready":0,"unacked":400,"consumers":1,"rate_in":'* ]]
	spawn_terminal live "stty cols 40; exec queue list --watch=100ms 'shop.*'"
	await_log '^shop.hung  *0  *400  *steady$' live.out
}

# bats test_tags=soak
@test "queue list reads all pages" {
	need_management
	/usr/bin/python3 -c 'import os, pika
channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])).channel()
for i in range(1, 1201):
    channel.queue_declare(f"many.{i:04}", durable=True, arguments={"x-expires": 600000})'
	queue list -W 120 'many.*' | cut -f 1 | diff - <(seq -f many.%04g 1200)
}

@test "names are escaped and aligned on a terminal, and stay one column in a pipe" {
	need_management
	declare_queue $'odd\e[2J\t'
	declare_queue odd注文
	lists $'odd\e[2J\\t,odd注文,' 1 'odd*'
	run -0 on_terminal "queue list 'odd*'"
	[[ ${lines[0]} == 'queue         type     ready  unacked  consumers  in/s  out/s' ]]
	[[ ${lines[1]} == 'odd\033[2J\t  classic '* ]]
	[[ ${lines[2]} == 'odd注文       classic '* ]]
}

# bats test_tags=core
@test "exchange list follows bindings to the queues, also around a cycle" {
	need_management
	exchange declare --arg alternate-exchange=lost orders topic
	exchange declare audit headers
	queue declare bill
	exchange bind audit orders '#'
	exchange bind orders audit
	queue bind --arg region=eu bill audit
	on_terminal 'exchange list orders' >tree
	diff tree - <<-'END'
		orders (topic)
		├─ # → exchange audit (headers)
		│  ├─ {"region":"eu","x-match":"all"} → queue bill
		│  └─ → exchange orders (topic) ...
		└─ → alternate lost (missing)
	END
	LC_ALL=C on_terminal 'exchange list orders' | grep -Fx '|- # -> exchange audit (headers)'
	[ "$(exchange list 'ord*' | tr '\t\n' ',;')" = 'orders,topic,durable,exchange,audit,#,;orders,topic,durable,alternate,lost,,;' ]
	[ "$(exchange list amq.direct | tr '\t' ,)" = amq.direct,direct,durable,,,, ]
	exchange list -J audit >audit.json
	[ "$(json '[b["destination"] for b in it["bindings"]]' audit.json)" = '["bill", "orders"]' ]
}

@test "exchange list shows the bindings of a shared exchange once" {
	need_management
	for name in hub.a hub.b hub.shared; do exchange declare "$name" fanout; done
	exchange bind hub.shared hub.a
	exchange bind hub.shared hub.b
	queue declare spoke
	queue bind spoke hub.shared
	on_terminal "exchange list 'hub.*'" >tree
	diff tree - <<-'END'
		hub.a (fanout)
		└─ → exchange hub.shared (fanout)
		   └─ → queue spoke
		hub.b (fanout)
		└─ → exchange hub.shared (fanout) ...
		hub.shared (fanout) ...
	END
}

@test "a missing tag, a wrong login, virtual host or port are each named" {
	need_management
	need_control ctl
	add_guest rmq-test-untagged
	AMQP_URL=$guest_url run -77 exchange list
	delete_guest rmq-test-untagged
	[[ $output == *": the user lacks the 'management' tag (see rabbitmqctl set_user_tags)" ]]
	run -77 queue list --password-command 'echo wrong'
	[[ $output == *": login or access to virtual host '$VHOST' refused (HTTP 401"* ]]
	run -77 queue list --vhost absent
	[[ $output == *": there is no virtual host 'absent', the user has no permissions for it, or the URL's path is wrong" ]]
	run -76 queue list --management-url "http://${AMQP_URL##*@}"
	[[ $output == *": the reply is not HTTP (is that the AMQP port, or one for https?)" ]]
}

@test "a virtual host without permissions is not just called missing" {
	need_management
	need_control ctl vhosts
	queue declare 'kept[1]'
	add_guest rmq-test-outsider
	"$broker" ctl set_user_tags rmq-test-outsider management
	"$broker" ctl clear_permissions -p "$VHOST" rmq-test-outsider
	AMQP_MANAGEMENT_URL=http://rmq-test-outsider:secret@${AMQP_MANAGEMENT_URL#*//}
	# The API answers 401, or 404 since RabbitMQ 4.2.9 and 4.3.3.
	denied="access to virtual host '$VHOST' refused|the user has no permissions for"
	run -77 queue list
	[[ $output =~ $denied ]]
	run -0 queue info 'kept[1]'
	[[ $(tr -s ' \n' ' ' <<<"$output") =~ $denied ]]
	queue delete --force 'kept[1]'
	delete_guest rmq-test-outsider
}

@test "no other command loads libcurl" {
	LD_DEBUG=files run -0 queue declare plain
	[[ $output != *libcurl* ]]
	spawn watch LD_DEBUG=files queue stat --watch=0.1 plain
	await 60 awk '/plain 0 0/ { rounds++ } END { exit rounds < 2 }' watch.out
	run -1 grep libcurl watch.err
}

@test "queue stat --watch shows a queue draining" {
	seq 100 | send -l -q draining
	spawn_terminal live 'exec queue stat --watch=100ms draining'
	await_log 'queue  *ready  consumers  depth  *empty in' live.out
	await_log '^draining  *100 .*██.* steady$' live.out
	get_pika draining 50 >/dev/null
	await_log '^draining  *50 .*▅.*[0-9]s$' live.out
	queue purge draining
	await_log '▁.* empty$' live.out
	queue delete --force draining
	expect_status 67 live
}

@test "a narrow live view shortens names" {
	send -q billing.invoices.europe.dead x
	spawn_terminal live 'stty cols 30; exec queue stat --watch=100ms billing.invoices.europe.dead'
	await_log '^billi~pe.dead      1    steady$' live.out
}

@test "--watch ends when its reader has gone" {
	queue declare piped
	run -0 --separate-stderr timeout 60 sh -c 'queue stat --watch=100ms piped | head -n 2'
	[ "$output" = $'piped 0 0\npiped 0 0' ]
}

@test "an empty --vhost is named as the cause, and lists nothing" {
	need_management
	queue declare empty_vhost
	run -76 queue list --vhost ''
	[[ ${#lines[@]} -eq 1 && $output == *': the name of the virtual host is empty' ]]
}

# bats test_tags=slow
@test "the manual's loop deletes the queues that match a glob, and no others" {
	need_management
	for name in tmp.a 'tmp.b c\d' tmp tmpx; do queue declare "$name"; done
	await 60 lists 'tmp.a,tmp.b c\d,' 1 'tmp.*'
	sh -c "$(grep -A 1 "^rmq queue list 'tmp" "$tests/../docs/reference/queue.md")"
	await 60 lists tmp,tmpx, 1 'tmp*'
}
