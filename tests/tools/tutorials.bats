#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The command lines of the six RabbitMQ tutorials, with and without each optional operand. pika checks what is sent.
# shellcheck disable=SC2154 # spawn sets the variables
# bats file_tags=core

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() { end_spawned; }

# A receiver on a terminal, where it says when it has subscribed.
listen() { # NAME COMMAND-LINE
	spawn_terminal "$1" "$2"
	await_log Waiting "$1.out"
}

observe() { # EXCHANGE TYPE COUNT KEY...
	spawn pika /usr/bin/python3 "$tests/helpers/peer.py" subscribe "$@"
	await_log Waiting pika.out
}

messages() { tr -d '\r' <"$1.out" | sed '/Waiting/d; s/^ \[x\] //'; }
has_lines() { [ "$(messages "$1" | wc -l)" -ge "$2" ]; }

received() { # NAME LINE...
	await 10 has_lines "$1" $(($# - 1))
	diff <(printf '%s\n' "${@:2}") <(messages "$1")
}

@test "1: send and receive" {
	send </dev/null
	[ "$(get_pika hello)" = 'Hello World!' ]
	listen receiver receive
	run -0 on_terminal send
	[[ $output == " [x] Sent 'Hello World!'"* ]]
	received receiver 'Received Hello World!'
}

@test "2: new_task and worker" {
	new_task </dev/null
	new_task First message.
	new_task 'A very hard task which takes two seconds..'
	run -0 peer get-json task_queue 3
	[[ ${lines[0]} == *'"Hello World!"'*'"delivery_mode": 2'* ]]
	[[ ${lines[1]} == *'"First message."'* && ${lines[2]} == *'"A very hard task which takes two seconds.."'* ]]
	listen one worker
	listen two worker
	new_task Same message.
	new_task Same message.
	received one 'Received Same message.' Done
	received two 'Received Same message.' Done
}

@test "3: emit_log and receive_logs" {
	observe logs fanout 3 ''
	listen screen receive_logs
	emit_log </dev/null
	emit_log 'info: This is the log message'
	emit_log several words
	received pika ':info: Hello World!' ':info: This is the log message' ':several words'
	received screen 'info: Hello World!' 'info: This is the log message' 'several words'
}

# Redirected output has no line that announces the subscription, so the message is sent until it arrives.
arrives() { "$@" && [ -s file.out ]; }

@test "3: receive_logs into a file" {
	spawn file receive_logs
	await 10 arrives emit_log saved
	[ "$(sort -u file.out)" = saved ]
}

@test "4: emit_log_direct and receive_logs_direct" {
	local all=('info:Hello World!' 'warning:Hello World!' 'info:several words' 'error:Run. Run. Or it will explode.')
	observe direct_logs direct 4 info warning error
	listen everything 'receive_logs_direct info warning error'
	listen severe 'receive_logs_direct warning error'
	emit_log_direct </dev/null
	emit_log_direct warning </dev/null
	emit_log_direct info several words
	emit_log_direct error 'Run. Run. Or it will explode.'
	received pika "${all[@]}"
	received everything "${all[@]}"
	received severe "${all[1]}" "${all[3]}"
	run -64 receive_logs_direct
}

@test "4: receive_logs_direct into a file" {
	spawn file receive_logs_direct warning error
	await 10 arrives emit_log_direct error saved
	[ "$(sort -u file.out)" = error:saved ]
}

@test "5: emit_log_topic and receive_logs_topic" {
	local all=('anonymous.info:Hello World!' 'kern.info:several words' 'cron.critical:Hello World!'
		'kern.critical:Hello World!' 'kern.critical:A critical kernel error')
	observe topic_logs topic 5 '#'
	listen everything 'receive_logs_topic "#"'
	listen kernel 'receive_logs_topic "kern.*"'
	listen critical 'receive_logs_topic "*.critical"'
	listen both 'receive_logs_topic "kern.*" "*.critical"'
	emit_log_topic </dev/null
	emit_log_topic kern.info several words
	emit_log_topic cron.critical </dev/null
	run -0 on_terminal 'emit_log_topic kern.critical'
	[ "${output%$'\r'}" = " [x] Sent 'kern.critical':'Hello World!'" ]
	emit_log_topic kern.critical 'A critical kernel error'
	received pika "${all[@]}"
	received everything "${all[@]}"
	received kernel "${all[1]}" "${all[@]:3}"
	received critical "${all[@]:2}"
	received both "${all[@]:1}"
	run -64 receive_logs_topic
}

@test "6: rpc_client" {
	spawn pika /usr/bin/python3 "$tests/interop/rpc_server.py" 2
	await_log Awaiting pika.out
	run -0 on_terminal rpc_client
	[[ $output == *' [.] Got 832040'* ]]
	[ "$(rpc_client 10)" = 55 ]
	expect_status 0 pika
}

@test "6: rpc_server" {
	spawn server rpc_server
	await_consumers 60 1 rpc_queue
	run -0 /usr/bin/python3 "$tests/interop/rpc_client.py" 30 0 1
	[ "$(sed -n 's/.*Got //p' <<<"$output" | xargs)" = '832040 0 1' ]
	[ "$(rpc_client </dev/null)" = 832040 ]
}
