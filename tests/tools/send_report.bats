# SPDX-License-Identifier: MIT
# --report and the last lines of a sender account for every record, however the run ends.
# shellcheck disable=SC2154,SC2016 # spawn assigns variables, and inner shells expand others

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=send_report_$BATS_TEST_NUMBER
}

# The sender reads what the case writes to descriptor 7.
start_piped() { # OPTION...
	rm -f fifo
	mkfifo fifo
	exec 7<>fifo
	spawn sender sh -c 'exec send --report report "$@" <fifo 7>&-' sh "$@"
}

pipe_is_read() { ! read -r -t 0 -u 7; }

@test "the report counts the records that were read from a pipe and not sent" {
	{ seq 5; echo too-long; seq 994; } >input
	run -65 send -q "$q" -l --max-message 3 --report report < <(cat input)
	[[ ${lines[1]} == 'send: 995 records were read from standard input but not sent'* ]]
	[[ ${lines[-1]} == *' refused=1 in-doubt=0 unsent=994 '* ]]
	[ "$(reported confirmed refused unsent)" = '5 1 994' ]
}

@test "an empty line that -K skips is no unsent record" {
	printf 'bad\n\nk:1\n\n' >input
	run -65 send -e amq.direct -K : --report report < <(cat input)
	[[ ${lines[1]} == 'send: 2 records were read '* ]]
	[ "$(reported refused unsent)" = '1 1' ]
}

@test "a sender that is stopped inside a piped record says so" {
	for form in -l -; do
		start_piped -q "$q" "$form"
		printf half >&7
		await 10 pipe_is_read
		kill "$sender_pid"
		expect_status 143 sender
		[ "$(cat sender.err)" = 'send: an incomplete record of 4 bytes was read from standard input but not sent' ]
	done
	[ "$(depth "$q")" = 0 ]
}

# The sender shows no sign of its expired time limit while it reads, so the writer pauses.
@test "a spooled message is counted and checked also if it arrives after the connection has failed" {
	mkdir -p spool/new
	touch spool/new/0
	late() { sleep 0.5; printf x; }
	run -0 send -u amqp://127.0.0.1:1 -W 1ms --spool spool --report report - < <(late)
	[ "$(reported unsent next_input_offset status)" = '1 0 0' ]
	large=$(printf %0100000d 0)
	run -65 send -u amqp://127.0.0.1:1 -W 1ms --spool spool -H "a=$large" -H "b=$large" - < <(late)
	[ "$(find spool/new -type f | wc -l)" = 2 ]
}

@test "an early error replaces the report of the previous run" {
	seq 3 >input
	echo damaged >state
	while read -r expected options; do
		echo '{"status": 0}' >report
		# shellcheck disable=SC2086 # several options
		run "-$expected" send -q "$q" --report report $options
		[ "$(reported confirmed next_input_offset status error)" = "0 None $expected ${output#send: }" ]
	done <<-END
		66 -f missing
		78 --password-command false x
		78 -l -f input --checkpoint state
		73 --reject-file missing/rejects x
	END
}

@test "the old report stays while a sender waits for its input, and a signal then replaces it" {
	echo old >report
	mkfifo unopened
	spawn sender send -q "$q" --report report -l -f unopened
	await 10 waits_for_signal "$sender_pid"
	[ "$(cat report)" = old ]
	kill "$sender_pid"
	expect_status 143 sender
	[ "$(reported next_input_offset status)" = 'None 143' ]
}

@test "a sender with --report ignores SIGHUP under nohup" {
	mkfifo fifo
	spawn sender nohup send -q "$q" --report report -l -f fifo
	exec 7>fifo # returns once the sender has opened its input
	kill -HUP "$sender_pid"
	(echo one >&7)
	exec 7>&-
	expect_status 0 sender
	[ "$(reported confirmed status)" = '1 0' ]
}

@test "the report belongs to the process that holds the checkpoint" {
	seq 3 >input
	echo old >report
	run -78 flock state send -l -f input --checkpoint state --report report
	run -66 flock state send -l -f missing --checkpoint state --report report
	[ "$(cat report)" = old ]
	run -66 send -l -f missing --checkpoint state --report report
	[ "$(reported status)" = 66 ]
}

@test "a report that cannot be written is mentioned also after another error" {
	run -66 send -f missing --report missing/report
	[ "${lines[1]}" = "send: cannot write report 'missing/report': No such file or directory" ]
	run -67 send -r "$q" --report missing/report x
	[ "${lines[1]}" = "send: cannot write report 'missing/report': No such file or directory" ]
}
