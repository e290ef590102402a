# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Which errors and help texts lead to the ways of logging that survive an outage.  remedies.bats follows their words.
# shellcheck disable=SC2030,SC2031 # each case has its own variables

bats_require_minimum_version 1.5.0
load ../broker

closed=amqp://127.0.0.1:1
page="; 'rmq help logging' shows other ways"
writer=", but the pipe's writer then waits too"

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=advice$BATS_TEST_NUMBER
	echo '{"routing_key":"k","payload":"hi"}' >input
}

piped() { "$@" < <(cat input); } # COMMAND...

@test "an emitter or send -l that gives up on a pipe names the page, and says that --keep-trying holds up the writer" {
	for words in 'emit_log -l' 'emit_log -J' 'send -l'; do
		read -ra command <<<"$words"
		run -69 piped "${command[@]}" -u $closed --connect-timeout 1ms
		[[ $output == *"; --keep-trying without a time limit waits until that is resolved$writer$page" ]]
		run -64 piped "${command[@]}" --spool kept
		[[ $output == *"--checkpoint STATE, or use --keep-trying instead$writer$page (see "* ]]
	done
	run -77 piped emit_log -l -u "${AMQP_URL/\/\/*@/\/\/nobody:wrong@}"
	[[ $output == *"; --keep-trying waits until that is resolved$writer$page" ]]
	run -69 piped emit_log -l -u $closed --connect-timeout 1ms --keep-trying
	[[ ${lines[-1]} == *"Connection refused$page" ]]
}

@test "tasks, envelopes and files get no such advice" {
	for words in 'work-publish -l' 'send -J' 'emit_log -l -f input' 'emit_log -'; do
		read -ra command <<<"$words"
		AMQP_URL=$closed run -69 piped "${command[0]}" --connect-timeout 1ms "${command[@]:1}"
		[[ $output != *logging* && $output != *writer* ]]
	done
	run -64 piped work-publish -l --spool kept
	[[ $output == *'use --keep-trying instead, or append them to a file and use -l --follow -f FILE --checkpoint STATE (see '* ]]
}

# bats test_tags=slow,timing
@test "the page is also named after a later outage, at -W, and at a queue that stays full" {
	spawn_proxy --silence 60.80
	run -75 piped send -l -q "$q" -u "${through:?}${vhost?}" -W 3
	[[ ${lines[0]} == *"not finished within 3 s$page" ]]
	declare_queue "$q.later"
	spawn sender sh -c "echo line | send -l -q $q.later -u $through$vhost --retry-time 0.1"
	await_depth 60 1 "$q.later"
	kill "${proxy_pid:?}"
	expect_status 75 sender
	grep -F "until that is resolved$writer$page" sender.err
	declare_queue "$q.full" '{"x-max-length": 1, "x-overflow": "reject-publish"}'
	seq 100 >input
	run -75 piped send -l -q "$q.full" --window 1 --retry-time 0.1
	[[ ${lines[0]} == *"$page" ]]
}

@test "a saved message asks for the connection options if an option or a variable chose the broker, and shows no value" {
	local flush
	flush="rmq spool flush $(pwd -P)/kept"
	mkdir rmq-tools
	printf '[away]\nurl = %s\nvhost = other\n' $closed >rmq-tools/config
	echo secret >password
	chmod go= rmq-tools rmq-tools/config password
	export AMQP_URL='' XDG_CONFIG_HOME=$PWD
	AMQP_CONTEXT=away run -0 emit_log --spool kept --connect-timeout 1ms -v hi
	[[ ${lines[-2]} == *"Connection refused; it stays there until you run, with the same connection options: $flush" ]]
	AMQP_URL=$closed run -0 emit_log --spool kept hi
	[[ $output == *"in the spool; it stays there until you run, with the same connection options: $flush" ]]
	run -0 emit_log --spool kept hi # behind waiting messages, it does not connect to the default broker
	[[ $output == *"in the spool; it stays there until you run: $flush" ]]
	for option in --url=$closed --context=away --port=2 --vhost=v --password-file=password; do
		run -0 emit_log --spool kept "$option" hi
		[[ $output == *"in the spool; it stays there until you run, with the same connection options: $flush" ]]
	done
}

@test "only an emitter's unroutable line gets advice on routing, and no other advice comes first" {
	local skip='no run gets past a record that keeps failing; to set such records aside'
	local options=(-e amq.direct -f input --follow=once --window 1)
	seq -f nowhere:%g 100 >input
	run -67 emit_log_direct "${options[@]}" --checkpoint each -K :
	[[ ${lines[0]} != *--on-error* ]]
	[[ ${lines[1]} == *': no run gets past a line that no queue takes; --require-route=no drops such lines; to keep them in a file instead, use --on-error=skip --reject-file FILE' ]]
	run -67 emit_log_direct "${options[@]}" --checkpoint one -l nowhere
	[[ $output != *--on-error* && $output != *--require-route* ]]
	[[ ${lines[1]} == *'; declare a queue, and bind it: rmq queue bind QUEUE amq.direct nowhere' ]]
	run -65 emit_log_direct "${options[@]}" --checkpoint invalid -K =
	[[ $output == *"$skip"* ]]
	run -67 send "${options[@]}" --checkpoint other -K :
	[[ $output == *"$skip"* ]]
}

@test "the short help has what a new user looks for" {
	run -0 emit_log_topic --help
	for word in --spool --follow --durable 'rmq help logging'; do [[ $output == *"$word"* ]]; done
	send --help | grep -e --content-type
	worker --help | grep -e '-W, .* stop the worker after this time'
	receive --help | grep -e '-W, .* stop after this time'
}

@test "the help of rpc-server speaks of replies and its own queue, and that of the worker does not" {
	for name in rpc-server rpc_server rpc-serve 'rmq rpc-server'; do
		# shellcheck disable=SC2086 # one name has two words
		run -0 $name --help
		[ "${lines[1]}" = 'run a command for each request (body on stdin); its output is the reply' ]
		[[ $output == *'(default: rpc_queue)'* ]]
		[[ $output != *task_queue* && $output != *--attempts* ]]
	done
	run -0 worker --help
	[[ $output == *'(default: task_queue)'* && $output != *reply* ]]
}

@test "advice to bind or declare asks for the same connection options if options chose the broker" {
	echo line >input
	run -67 emit_log_direct --url "$AMQP_URL" -e amq.direct -l -f input --follow=once --checkpoint state nowhere
	[[ ${lines[1]} == *'bind it, with the same connection options: rmq queue bind QUEUE amq.direct nowhere' ]]
	run -67 expect --url "$AMQP_URL" -e missing -- true
	[[ $output == *"program would, with the same connection options: rmq exchange declare NAME TYPE, and --transient unless it is durable" ]]
	declare_queue "$q"
	run -67 move --url "$AMQP_URL" "$q" missing
	[[ $output == *"; create it with 'rmq queue declare NAME', with the same connection options" ]]
}
