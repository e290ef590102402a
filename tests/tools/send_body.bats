# SPDX-License-Identifier: MIT
# -b, --body of the senders and rpc-call.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_body_$BATS_TEST_NUMBER
}

@test "-b is the literal body, and leaves a loop's input alone" {
	printf '%s\n' first - '' -- -l --help '=x' '-uamqp://me:pw@host' ' two  words ' last >bodies
	for sender in send work-publish; do
		while IFS= read -r line; do "$sender" -q "$q" -b "$line"; done <bodies 2>errors
		diff /dev/null errors
		receive -q "$q" --until-empty | diff bodies -
	done
}

@test "--body takes its text in both forms" {
	send -q "$q" --body=
	send -q "$q" --body - </dev/null
	[ "$(receive -q "$q" --until-empty -F '[%s]')" = '[][-]' ]
}

@test "a text that begins with -b is refused, instead of being sent without those letters" {
	queue declare "$q"
	for sender in send work-publish rpc-call; do
		for text in '-bash: foo: not found' '-b text' -b=text -vbash; do
			run -64 "$sender" -q "$q" "$text"
			[[ $output == "$sender: -b: its argument must be a separate word ("* ]]
		done
	done
	run -64 emit_log '-bash: foo: not found'
	run -64 emit_log_topic -ibash
	send -q "$q" -vb whole
	[ "$(receive -q "$q" --until-empty)" = whole ]
}

@test "-b beside words or another source of input sends nothing" {
	queue declare "$q"
	echo text >input
	for sender in send work-publish rpc-call; do
		for word in more -; do
			run -64 "$sender" -q "$q" -b '' "$word" <input
			[[ $output == "$sender: --body is the whole message, so it cannot be combined with further words or - ("* ]]
		done
		run -64 "$sender" -q "$q" -b x -f input
	done
	for option in -l -0 -D: -J -K: -finput; do
		run -64 send -e '' -r "$q" "$option" -b x <input
		[[ $output == *'cannot be combined with -l, -0, -D, -J, -K or -f ('* ]]
	done
	for option in --follow --checkpoint=state --multiline=x; do
		run -64 send -q "$q" "$option" -b x <input
	done
	[ "$(depth "$q")" -eq 0 ]
}

@test "beside -b, an emitter's operands are still its key or headers" {
	receive_logs -q "$q" --until-empty
	receive_logs_direct -q "$q" --until-empty info error audit
	receive_logs_topic -q "$q" --until-empty '#'
	receive_logs_headers -q "$q" --until-empty host=web1
	{
		emit_log -b -
		emit_log_direct -b a
		emit_log_direct -b b error
		emit_log_direct -b c -p error
		emit_log_direct -b d -t cron audit
		emit_log_topic -b e -r kern.info
		emit_log_headers -b f host=web1
	} 2>errors <<<unread
	diff /dev/null errors
	run -64 emit_log -b x more
	run -64 emit_log_topic -b x kern.info more
	run -64 emit_log_direct -b x -p error more
	run -64 emit_log_headers -b x host=web1 -- more
	[ "$(receive -q "$q" --until-empty -F '%r=%s,')" = '=-,info=a,error=b,error=c,audit=d,kern.info=e,=f,' ]
}

@test "-b after the first operand stays text, with a warning" {
	receive_logs_topic -q "$q" --until-empty '#'
	run -0 emit_log_topic kern.info -b text
	[[ $output == *"'-b' is not read as an option"* ]]
	[ "$(receive -q "$q" --until-empty -F %s)" = '-b text' ]
}

@test "rpc-call sends -b as its request" {
	spawn server worker --reply -q "$q" -- wc -c
	await_consumers 10 1 "$q"
	[ "$(rpc-call -q "$q" -b - <<<unread)" -eq 1 ]
	[ "$(rpc-call -q "$q" -b '' <<<unread)" -eq 0 ]
}
