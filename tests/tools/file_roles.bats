# SPDX-License-Identifier: MIT
# A command line that is refused creates and changes no file.
# shellcheck disable=SC2154,SC2016 # spawn assigns variables, and inner shells expand others

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=file_roles_$BATS_TEST_NUMBER
	seq 3 >in
}

snapshot() { find . -type f -exec cksum {} + -o -print | sort; }

# Each line of standard input is a command, a bar, and the beginning of its error message.
all_refused() {
	local before command expected
	before=$(snapshot)
	while IFS='|' read -r command expected; do
		echo "$command"
		run -64 timeout 60 sh -c "$command" </dev/null
		[[ $output == *": $expected"* ]]
		diff <(echo "$before") <(snapshot)
	done
}

@test "a sender's usage error creates no checkpoint, reject file, spool or report" {
	all_refused <<-'END'
		send -l -f in --follow --checkpoint S --spool D|--spool needs a single message
		send -l -f in --checkpoint S --reject-file R --report out --delay 1 -x|--exclusive cannot
		send -J -f in --checkpoint S --reject-file R --delay 1|--delay and --at need one destination
		send -l -f in --checkpoint S --reject-file R --delay 1 -q 'a#'|--delay and --at cannot send
		send --reject-file R --checkpoint S --report out x|--checkpoint needs --file
		send --reject-file R --follow -l|--follow needs --file
		send --reject-file R --spool D --delay 1 x|--spool cannot
		send -l -f 'i*' --follow --reject-file R --checkpoint in.state|--checkpoint 'in.state' would be read
		send -l -f 'i*' --follow --reject-file in.bad --checkpoint S|--reject-file 'in.bad' would be read
		send -l -f in --checkpoint S --reject-file in|--reject-file is the input itself
	END
}

@test "a file that would be replaced has no second role, under any name" {
	ln -s in link
	ln -s new dangling
	touch empty
	echo '{"confirmed": 1}' >json.log
	for _ in 1 2; do send -q "$q" --report /dev/stdout x; done >reports.log
	all_refused <<-'END'
		send -f in --report in|--report would overwrite 'in', which is also the file of --file
		send -f link --report ./in|--report would overwrite './in', which is also the file of --file
		send -l --report in <in|--report would overwrite 'in', which is also standard input
		send -l -f in --checkpoint link|--checkpoint would overwrite 'link'
		send -l -f in --checkpoint new --report dangling|--checkpoint would overwrite 'new'
		emit-log --reject-file new --report ./new x|--report would overwrite './new'
		work-publish --password-file in --report in x|--report would overwrite 'in'
		send -l -f 'i*' --follow=once --report in|--report 'in' would be read
		send -l -f 'empty*' --follow=once --report empty|--report 'empty' would be read
		send -l -f '*.log' --follow=once --report json.log|--report 'json.log' would be read
		send -l -f '*.log' --follow=once --report reports.log|--report 'reports.log' would be read
		send --report in x >>in|--report would overwrite 'in', which is also standard output
		send -l --report empty <empty >empty|--report would overwrite 'empty', which is also standard input
		receive -W 1 --checkpoint empty >empty|--checkpoint would overwrite 'empty'
		worker -W 1 --once empty true >empty|--once would overwrite 'empty'
		receive -W 1 --checkpoint new -o new|--checkpoint would overwrite 'new'
		receive -W 1 --checkpoint in >>in|--checkpoint would overwrite 'in', which is also standard output
		worker -W 1 --once new --joblog new true|--once would overwrite 'new'
		expect -W 1 -q x --junit in --tap >>in|--junit would overwrite 'in'
	END
	run -64 sh -c 'send --report in x 2>>in'
	[[ $(cat in) == $'1\n2\n3\n'*'which is also standard error'* ]]
}

@test "descriptors and devices may have several roles, and other directories may have the same name" {
	send -q "$q" --report /dev/stdout --reject-file /dev/stdout x >out
	[ "$(json 'it["confirmed"]' out)" = 1 ]
	send -q "$q" -l --report /dev/null --reject-file /dev/null </dev/null >/dev/null
	mkdir other
	send -q "$q" -l -f in --report new --checkpoint other/new
	[ "$(depth "$q")" = 4 ]
}

# shellcheck disable=SC2094 # one file in two roles is the subject
@test "a report may replace an empty standard output" {
	send -q "$q" --report out x >out
	[ "$(json 'it["confirmed"]' out)" = 1 ]
	expect -W 60 -q "$q" --junit out -- send -q "$q" y >out
	grep '<testcase' out
}

@test "a followed glob leaves out the report of an earlier run" {
	for line in 4 5 6; do
		echo "$line" >>in
		run -0 send -q "$q" -l -f 'in*' --follow=once --checkpoint state --report in.report
		[ -z "$output" ]
	done
	[ "$(json 'it["confirmed"]' in.report)" = 1 ]
	[ "$(receive -q "$q" --until-empty)" = "$(seq 6)" ]
}
