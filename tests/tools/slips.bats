# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Command lines that are probably mistakes: each rule's table also has correct commands, which must stay silent.
# shellcheck disable=SC2154 # variables of run

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	exchange declare topics topic
	exchange declare directs direct
	exchange declare fan fanout
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export q=slips_$BATS_TEST_NUMBER
	queue declare "$q"
}

# Reads rows of COMMAND|WARNING. On a terminal, the command gives only that warning, or none if the cell is empty.
# Without a terminal it gives none, unless $everywhere is set. It succeeds in both cases.
warns_on_terminal() { # [PREPARATION...]
	local words expected shown
	while IFS='|' read -r words expected; do
		echo "== $words"
		"${@:-true}"
		on_terminal "$words >/dev/null" >terminal
		shown=$(sed -n 's/.*: warning: //p' terminal)
		[ "$shown" = "$expected" ] || { cat terminal; return 1; }
		"${@:-true}"
		sh -c "$words" </dev/null >/dev/null 2>errors
		[ "$(sed 's/.*: warning: //' errors)" = "${everywhere:+$expected}" ] || { cat errors; return 1; }
	done
}

@test "a safety option is not taken as the value of the option before it" {
	local words option
	send -q "$q" x
	while IFS='|' read -r words option; do
		eval "run -64 $words" </dev/null
		[[ $output == *": $option: needs an argument before ${words##* }; is a variable empty? (see "* ]]
	done <<-'END'
		receive -q $q -W 1 -o --peek|-o
		receive -q $q -W 1 -Jo --peek|-o
		receive -q $q -W 1 --output-dir --peek|--output-dir
		receive -q $q -W 1 --connection-name --peek|--connection-name
		move $q $q.to --unset --dry-run|--unset
		move $q -e amq.topic -r --dry-run|-r
		queue delete $q --connection-name --if-empty|--connection-name
		queue delete $q --connection-name --if-unused|--connection-name
		exchange delete topics --connection-name --if-unused|--connection-name
	END
	[ "$(depth "$q")" -eq 1 ]
	exchange stat topics
}

@test "a safety option is a value after =, as free text, and where the program lacks it" {
	local words
	send -q "$q" -b --peek
	while read -r words; do
		eval "run -0 --separate-stderr $words" </dev/null
		[ -z "$stderr" ]
	done <<-'END'
		receive -q $q --peek --output-file=--peek
		receive -q $q --peek -o--peek
		receive -q $q --peek --grep --peek
		receive -q $q --peek --connection-name --peeks
		receive -q $q --peek --connection-name --dry-run
		send -q $q --connection-name --dry-run x
		queue stat $q --connection-name --if-empty
	END
	[ "$(<./--peek)" = $'--peek\n--peek' ]
}

@test "the warning about a carriage return says whether the broker removes it" {
	local words used expected
	export cr=$'\r'
	while IFS='|' read -r words used; do
		expected='is followed by a carriage return or newline, which counts as part of the name; check for Windows line endings'
		[ -z "$used" ] || expected="which the broker removes, so '$used' is used; check for Windows line endings"
		eval "run $words" </dev/null
		[[ ${lines[0]} == *"$expected" ]]
	done <<-'END'
		queue declare new$cr|new
		queue stat $q new$cr|new
		queue check new$cr|new
		queue wait new$cr|new
		queue bind new topics$cr key|topics
		queue unbind new$cr topics key|new
		queue delete new$cr|new
		exchange declare new$cr direct|new
		exchange bind new topics$cr key|topics
		exchange unbind new$cr topics key|new
		exchange stat new$cr|new
		exchange delete new$cr|new
		receive -e fan$cr --idle-timeout 1ms|fan
		receive-logs -e fan$cr --until-empty|fan
		worker -e fan$cr --idle-timeout 1ms true|fan
		expect -e fan$cr -W 60 -- send -e fan x|fan
		queue bind $q topics key$cr|
		queue purge $q$cr|
		receive -q $q$cr -c 1|
		send -q $q$cr x|
		send -e fan$cr x|
	END
	run -67 queue stat new
	run -67 exchange stat new
}

two_messages() {
	queue purge "$q" >/dev/null
	printf '%s\n' "$@" "$@" | send -q "$q" -l -H tenant=7 --message-id none
}

@test "a format that shows nothing of the consumed messages gets a warning" {
	local none='--format has no field, so messages are consumed without being shown; %s is the body'
	local absent='the first message has no field of --format, and is consumed without being shown; %s is the body'
	warns_on_terminal two_messages 1 <<<"receive -q $q -c 2 -F '100%%\n'|$none"
	everywhere=1 warns_on_terminal two_messages '{"id": 1}' <<-END
		receive -q $q -c 2 -F '{}\n'|$none
		receive -q $q -c 2 -F ''|$none
		receive -q $q -c 2 -F '%{payload}\n'|$absent
		receive -q $q -c 2 -F '%c %{header:.id}\n'|$absent
		receive -q $q --peek -F '.\n'|
		receive -q $q --peek -F '%{payload}\n'|
		receive -q $q -c 2 -F '%{payload} %s\n'|
		receive -q $q -c 2 -F '%{tenant}\n'|
		receive -q $q -c 2 -F '%{.id}\n'|
		receive -q $q -c 2 -F '%e\n'|
		receive -q $q -c 2 -F '%y\n'|
		receive -q $q -c 2 -J|
	END
	send -q "$q.stream" --queue-type stream x
	[[ $(on_terminal "receive -q $q.stream --offset first -c 1 -F '%{payload}\n' >/dev/null") != *consumed* ]]
	send -q "$q" -b ''
	[ -z "$(on_terminal "receive -q $q -c 1 -F '%s\n' >/dev/null")" ]
}

@test "a binding key that looks like a list or a pattern gets a warning" {
	local list='is literal: it is one key, not a list; give each key separately'
	local direct='is literal: a direct exchange has no wildcards'
	local topic='is literal: only * and # are wildcards, and only as whole words, as in order.*'
	local soon='--idle-timeout 1ms'
	warns_on_terminal <<-END
		receive_logs_topic $soon 'kern*' 'cron*'|routing key 'kern*' $topic
		receive_logs_topic $soon a.b 'kern/#'|routing key 'kern/#' $topic
		receive_logs_topic $soon 'kern.+'|routing key 'kern.+' $topic
		receive_logs_topic $soon 'kern.>'|routing key 'kern.>' $topic
		receive_logs_direct $soon '*'|routing key '*' $direct
		receive_logs_direct $soon error,warning|routing key 'error,warning' $list
		receive_logs_direct $soon 'error warning'|routing key 'error warning' $list
		receive -e directs -r '#' $soon|routing key '#' $direct
		worker -e topics -r 'kern*' $soon true|routing key 'kern*' $topic
		expect -W 60 -e directs -r '#' -r a -- send -e directs -r a x|routing key '#' $direct
		expect -W 60 -e fan -r a,b -r a -- send -e fan -r a x|routing key 'a,b' $list
		expect -W 60 -q $q -r a,b -r $q -- send -q $q x|routing key 'a,b' $list
		queue bind $q topics 'kern*'|routing key 'kern*' $topic
		queue bind $q directs '#'|routing key '#' $direct
		queue bind $q amq.direct 'a.*'|routing key 'a.*' $direct
		exchange bind fan topics a,b|routing key 'a,b' $list
		receive_logs_topic $soon '#' 'kern.*' '*.a-b_c.#' a/b|
		receive_logs_direct $soon error kern.critical|
		receive_logs_direct -e amq.topic $soon 'a.*'|
		receive_logs_direct -e topics --declare=passive $soon 'a.*'|
		receive_logs_headers $soon 'cn=a b,c*'|
		worker -e topics -r 'kern.#' $soon true|
		expect -W 60 -e fan -r 'a.*' -- send -e fan -r a.b x|
		queue bind $q topics 'kern.*'|
		queue bind $q fan '#'|
		queue unbind $q directs '#'|
	END
}

@test "a binding key that is warned of everywhere gets no second warning on a terminal" {
	run -0 on_terminal 'receive -e topics -r a,b --idle-timeout 1ms >/dev/null'
	[ "$output" = "receive: warning: 'a,b' is bound as one key; repeat -r for several" ]
	run -0 on_terminal "expect -W 60 -e topics -r 'a*' -- send -e topics -r 'a*' x >/dev/null"
	[ "$(grep -c warning <<<"$output")" -eq 1 ]
}

@test "a consumer's queue with a comma gets a warning" {
	local warning="'high,low' is the name of one queue, not a list"
	for name in high low high,low; do queue declare "$name"; done
	warns_on_terminal <<-END
		worker -q high,low --until-empty true|$warning; repeat -q for several
		receive -q high,low --until-empty|$warning; repeat -q for several
		worker -e amq.fanout -q high,low --until-empty true|$warning; repeat -q for several
		receive-logs -e amq.fanout -q high,low --until-empty|$warning
		worker -q high -q low --until-empty true|
		send -q high,low x|
		queue delete --force high,low|
	END
}
