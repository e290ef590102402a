# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# expect --tap, --junit: what CI servers read.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	x=expect_reports_$BATS_TEST_NUMBER
	exchange declare --if-missing "$x" topic
}

# For what has to end by its time limit: long enough for a command on a busy machine.
while_it_lasts=6

@test "--tap: a whole one, or a line of a longer one" {
	run -0 --separate-stderr expect --tap -e "$x" -r 'order.#' -- send -e "$x" -r order.new hello
	[ "$output" = "1..1
ok 1 - $x order.\\#: send" ]
	[ -z "$stderr" ]
	run -1 --separate-stderr expect --tap=7 --name 'a \ b # TODO' -e "$x" -W "$while_it_lasts" --body a -- \
		sh -c "echo not ok; send -e $x -r order.new b"
	diff - <(echo "$output") <<-END
		not ok 7 - a \\\\ b \\# TODO
		# 1 message arrived within $while_it_lasts s, but none matched; the nearest one:
		# - body: a
		# + body: b
		#   routing-key: order.new
	END
	[ "${stderr_lines[0]}" = 'not ok' ]
	[[ ${stderr_lines[1]} == 'expect: 1 message arrived within '* ]]
}

@test "prove understands several of them" {
	command -v prove >/dev/null || skip "no prove"
	cat >orders.t <<-END
		echo 1..2
		expect --tap=1 -e $x --body a -- send -e $x -r order.new a
		expect --tap=2 -e $x --name '# TODO it' -- sh -c 'echo ok 3; exit 3'
	END
	run -1 prove -v -e sh orders.t
	[[ $output == *'Failed test:  2'* ]]
	[[ $output == *'Failed 1/2 subtests'* ]]
	[[ $output == *'# command failed with exit status 3'* ]]
	sed -i '$d; s/1\.\.2/1..1/' orders.t
	prove -e sh orders.t
}

# The elements of report.xml below the first one, each with its attributes but for times, and its text.
xml() {
	/usr/bin/python3 -c 'import xml.etree.ElementTree as tree
for e in list(tree.parse("report.xml").getroot().iter())[1:]:
    print(e.tag, {k: v for k, v in e.attrib.items() if k != "time"}, (e.text or "").strip())
    assert "time" not in e.attrib or 0 <= float(e.get("time")) < 60'
}

@test "--junit: XML for a test that has passed, has failed, or could not be made" {
	run -0 expect --junit report.xml -e "$x" -- send -e "$x" -r a hello
	[ -z "$output" ]
	sed -E 's/time="[0-9.]+"/time="?"/' report.xml | diff - <(cat <<-END
		<?xml version="1.0" encoding="UTF-8"?>
		<testsuites>
		<testsuite name="expect" tests="1" failures="0" errors="0" skipped="0" time="?">
		<testcase classname="expect" name="$x: send" time="?">
		</testcase>
		</testsuite>
		</testsuites>
	END
	)
	run -1 expect --junit report.xml --name n -W "$while_it_lasts" -e "$x" --body '<a>' -- send -e "$x" -r a '&"'
	why="1 message arrived within $while_it_lasts s, but none matched; the nearest one:"
	diff - <(xml) <<-END
		testsuite {'name': 'expect', 'tests': '1', 'failures': '1', 'errors': '0', 'skipped': '0'} 
		testcase {'classname': 'expect', 'name': 'n'} 
		failure {'message': '$why'} $why
		- body: <a>
		+ body: &"
		  routing-key: a
	END
	run -67 expect --junit report.xml --name n -e no-such-exchange -- true
	[[ $(xml) == *"'failures': '0', 'errors': '1'"*"error {'message': \"cannot find exchange 'no-such-exchange': "* ]]
}

@test "--junit: what XML has no character for is replaced" {
	name=$'a\x01b \xff c\xc3\xa4 \xed\xa0\x80 \xef\xbf\xbf \xf0\x9f\x90\x87 \xe2\x82'
	run -1 expect --junit report.xml --name "$name" -e "$x" -W "$while_it_lasts" --body a -- \
		send -e "$x" -r a $'\x01\xff\033[2J'
	shown=$'a?b ? c\xc3\xa4 ??? ??? \xf0\x9f\x90\x87 ??'
	shown=${shown//\?/$'\xef\xbf\xbd'}
	[ "$(/usr/bin/python3 -c 'import sys, xml.etree.ElementTree as tree
sys.stdout.buffer.write(tree.parse("report.xml").find(".//testcase").get("name").encode())')" = "$shown" ]
}

@test "a test's default name has none of the command's arguments" {
	run -0 expect -W 60 -e "$x" --tap --junit report.xml -- env TOKEN=secret send -e "$x" -r a hello
	[[ $output == *"ok 1 - $x: env" ]]
	grep -q "name=\"$x: env\"" report.xml
	run ! grep secret report.xml
}

@test "--junit: no report of before is left when nobody can log in" {
	echo passed >report.xml
	run -78 expect --junit report.xml --password-command false -e amq.topic -- true
	run ! grep -q passed report.xml
}

@test "--junit: no report of before is left, and one that cannot be written is 73" {
	echo old >report.xml
	spawn e expect -W 600 --junit report.xml -e "$x" -- sh -c 'echo $$ >pid; exec sleep 600'
	await 10 test -s pid
	kill -KILL "$e_pid"
	[[ $(xml) == *"error {'message': 'the test has not ended'} the test has not ended" ]]
	run -73 expect --junit none/report.xml -e "$x" -- touch ran
	[ "$output" = "expect: cannot write report 'none/report.xml': No such file or directory" ]
	[ ! -e ran ]
	mkdir away
	run -73 expect --junit away/report.xml -e "$x" -- sh -c "send -e $x -r a hello; rm -r away"
	[ "$output" = "expect: cannot write report 'away/report.xml': No such file or directory" ]
	expect --junit /dev/stdout -e "$x" -- send -e "$x" -r a hello | cat >report.xml
	xml
}

@test "--junit refuses an executable file unless it is empty or XML" {
	printf '#!/bin/sh\n' >place-order
	chmod +x place-order
	run -64 expect -e amq.fanout --none -W 0.1 --junit ./place-order
	[[ $output == "expect: --junit would overwrite the program './place-order'; name a file for the report"* ]]
	[ "$(cat place-order)" = '#!/bin/sh' ]
	for old in '' '<?xml version="1.0"?>' $'\xef\xbb\xbf\n<testsuites/>'; do
		printf %s "$old" >report.xml
		chmod +x report.xml
		expect -e amq.fanout --none -W 0.1 --junit report.xml
		grep 'failures="0" errors="0"' report.xml
	done
}
