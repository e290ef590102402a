# SPDX-License-Identifier: MIT
# --routing-key-from: a field of each JSON line is its routing key.
# shellcheck disable=SC2154 # variables of broker.bash and of spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=key_field_$BATS_TEST_NUMBER
	exchange declare "$q" topic
	queue declare "$q"
	queue bind "$q" "$q" '#'
	without_key=('{}' '{"k":null}' '{"k":["a"]}' '{"k":{"a":1}}' '[1]' '{"k":"a"' plain $'{"k":"\xf6"}')
}

# Empties the queue, whose bodies must be the lines of the file.
arrived() { # FILE KEY...
	receive -q "$q" --until-empty -F '%r\t%s\n' >got
	printf '%s\n' "${@:2}" | paste - "$1" | diff -a - got
}

@test "a string, number or boolean is the key, and the body is unchanged" {
	printf '%s\n' $'\xef\xbb\xbf{"k":"a.b"}' $' { "x": {"k": 1}, "k" : "\\u00f6 \\"" }\r' '{"k":12345678901234567890.10}' \
		'{"k":false}' '{"k":""}' '{"k":"null"}' $'\xef\xbb\xbf{"k":"c"}' >input
	for sender in send emit_log_topic; do
		run -0 "$sender" -e "$q" --routing-key-from .k <input
		[ -z "$output" ]
		arrived input a.b 'ö "' 12345678901234567890.10 false '' null c
	done
}

@test "a path can be nested, and records can have another delimiter" {
	queue bind "$q" amq.direct "$q"
	echo "{\"log\":{\"to all\":[0,\"$q\"]}}" >input
	tr '\n' '\0' <input | emit_log_direct -e amq.direct --routing-key-from '.log."to all"[1]' -0
	arrived input "$q"
}

@test "a template joins fields, whose values stay text, and a line that lacks one gets the fallback key" {
	printf '%s\n' '{"svc":"api","l":{"}":"error"}}' '{"svc":"{.l}.#","l":{"}":5}}' '{"svc":"api"}' plain >input
	emit_log_topic -e "$q" --routing-key-from 'app.{.svc}.{ .l."}" }.log' -f input other
	arrived input app.api.error.log 'app.{.l}.#.5.log' other other
	echo '{"{k}":"a","log.level":"b"}' >input
	send -e "$q" --routing-key-from '."{k}"' -f input
	arrived input a
	run -65 send -e "$q" --routing-key-from 'app.{.log.level}' -f input
	[[ ${lines[0]} == *'for that member, use the path ."log.level"' ]]
	send -e "$q" --routing-key-from 'app.{."log.level"}' -f input
	arrived input app.b
}

@test "regex: takes the first group of the first match, or without a group the match" {
	printf '%s\n' '10:00 WARN retry after ERROR' $'\xff ERROR x' 'INFORMATION' '' >input
	emit_log_topic -e "$q" --routing-key-from 'regex:\b(INFO|WARN|ERROR)\b (.)' -f input other
	arrived input WARN ERROR other other
	send -e "$q" -r other --routing-key-from 'regex:[A-Z]{4,5}' -f input
	arrived input WARN ERROR INFOR other
	send -e "$q" -r other --routing-key-from 'regex:(WARN)|(ERROR)' -f input
	arrived input WARN other other other
	run -65 send -e "$q" --routing-key-from 'regex:(WARN)' -f input
	[[ ${lines[0]} == *'line 2 of input: it has no match for regex:(WARN), and no routing key was given' ]]
}

@test "a line on which PCRE2 gives up gets the fallback key, with one warning" {
	printf '%s\n' aaaaaaaaaaaab ab aaaaaaaaaaaab >input
	run -0 send -e "$q" -r other --routing-key-from 'regex:(*NO_JIT)(*LIMIT_MATCH=100)^(?|(a+)+$|(a)b)' -f input
	[[ $output == *"' is absent from any body that cannot be searched; the first is too complex for the pattern" ]]
	[ "${#lines[@]}" -eq 1 ]
	arrived input other a other
}

@test "move takes a template and regex:, and --count-by takes regex: as its last field" {
	printf '%s\n' '{"l":"WARN"}' plain | send -q "$q.from" -l -H svc=api
	echo '{"l":"INFO"}' | gzip | send -q "$q.from" -H svc=db -
	run -0 receive -q "$q.from" --peek --count-by 'svc, regex:"([A-Z]{2,4})"'
	[ "$(sort <<<"$output" | xargs)" = '1 api (none) 1 api WARN 1 db INFO' ]
	run -65 move -e "$q" --routing-key-from '{svc}.{.l}' "$q.from"
	move -e "$q" --routing-key-from 'regex:^(p.)' "$q.from"
	[ "$(receive -q "$q" --until-empty -F '%r ')" = 'api.WARN db.INFO pl ' ]
}

@test "a filter refuses regex:, and names the condition that does its work" {
	printf '%s\n' WARN INFO | send -q "$q" -l -H regex=a
	run -64 move --discard --filter '!regex:WA.N' "$q"
	[[ $output == *'regex: is no field of a filter; write body matches PATTERN'* ]]
	move --discard --filter '!body matches WA.N' --filter regex=a "$q"
	[ "$(receive -q "$q" --until-empty)" = WARN ]
}

@test "a member that is named like the whole path gets one warning, whose suggestion works" {
	printf '%s\n' '{"log.level":"warn"}' '{"log.level":"error"}' >input
	for words in 'send -r info' 'emit_log_topic info'; do
		# shellcheck disable=SC2086 # several words
		run -0 ${words%% *} -e "$q" --routing-key-from .log.level -f input ${words#* }
		[[ $output == *": warning: a line has no key at .log.level, but has a member named 'log.level'; "* ]]
		[ "${#lines[@]}" = 1 ]
		arrived input info info
	done
	run -0 eval "send -e $q -r info -f input ${output##*, use }"
	[ -z "$output" ]
	arrived input warn error
	run -65 send -e "$q" --routing-key-from .log.level -f input
	[[ ${lines[0]} == *"for that member, use --routing-key-from '.\"log.level\"'" ]]
}

@test "a dotted name gets no warning in a value, in text, or beside the nested member" {
	printf '%s\n' '{"log.level":"a","log":{"level":"b"}}' '{"text":"log.level"}' '"log.level" is text' '' >input
	run -0 send -e "$q" -r info --routing-key-from .log.level -f input
	[ -z "$output" ]
	arrived input b info info info
}

@test "a line without a usable field gets the key from the command line" {
	printf '%s\n' '{"k":"a"}' "${without_key[@]}" '' >input
	send -e "$q" -r z --routing-key-from .k -f input
	arrived input a z z z z z z z z z
	emit_log_topic -e "$q" --routing-key-from .k -f input y
	arrived input a y y y y y y y y y
}

@test "without such a key, the line is a bad record, and an empty line is skipped" {
	printf '%s\n' '{"k":"a"}' '' $'\r' $'\xef\xbb\xbf' "${without_key[@]}" '{"k":"b"}' >input
	run -65 emit_log_topic -e "$q" --routing-key-from .k - <input
	[ "${lines[0]}" = "emit_log_topic: cannot send line 5 of standard input: it has no string, number or boolean at .k,\
 and no routing key was given" ]
	arrived <(head -n 1 input) a
	run -65 send -e "$q" --routing-key-from .k -f input --on-error=skip --reject-file bad
	[[ $output == *'line 11 of input: it is not JSON, and no routing key was given'* ]]
	[[ $output == *'line 12 of input: it is not JSON (it is not valid UTF-8), and no routing key was given'* ]]
	printf '%s\n' "${without_key[@]}" | cmp - bad
	arrived <(sed -n '1p;$p' input) a b
}

@test "a key that is too long is a bad record, even with a default key" {
	printf '{"k":"%s"}\n' "$(printf %0255d 0)" "$(printf %0256d 0)" >input
	run -65 send -e "$q" -r other --routing-key-from .k -f input
	[ "${lines[0]}" = 'send: cannot send line 2 of input: the routing key has more than 255 bytes' ]
	arrived <(head -n 1 input) "$(printf %0255d 0)"
}

@test "an unroutable line is reported with its own key" {
	run -67 send -e amq.direct --routing-key-from .k <<<'{"k":"unbound"}'
	[[ ${lines[0]} == *"with routing key 'unbound'"* ]]
}

@test "a misspelt field is reported everywhere, and one that no line had on a terminal" {
	echo '{"level":"info"}' >input
	run -0 send -e "$q" -r other --routing-key-from .Level -f input
	[[ $output == *"no message had the field '.Level'; did you mean '.level'?"* ]]
	run -0 on_terminal "send -e $q -r other --routing-key-from .facility -f input"
	[[ $output == *"no message had the field '.facility'"* ]]
	run -0 send -e "$q" -r other --routing-key-from .facility -f input
	[ -z "$output" ]
}

@test "with -t, the severity is that of each line's key" {
	emit_log_topic -e "$q" --routing-key-from .k -t app <<<'{"k":"kern.critical"}'
	[ "$(receive -q "$q" -c 1 -F '%r %{facility} %{severity}')" = 'kern.critical kern critical' ]
}

@test "other sources of a key, and fields that are no JSON path, are refused" {
	while IFS='|' read -r sender options message; do
		# shellcheck disable=SC2086 # several options
		run -64 "$sender" --routing-key-from .k $options </dev/null
		[[ $output == *"$message"* ]]
	done <<-'END'
		send||--routing-key-from needs --exchange
		send|-q x|--routing-key-from needs --exchange
		send|-e x -K :|--routing-key-from cannot be combined with --key-delimiter
		send|-e x -J|--routing-key-from cannot be combined with --json
		send|-e x -l --multiline x|--routing-key-from cannot be combined with --multiline
		send|-e x -r k --delay 1|--routing-key-from cannot be combined with --delay or --at
		send|-e x -r k --at 12:00|--routing-key-from cannot be combined with --delay or --at
		send|-e x word|a message given as operands cannot be combined with --routing-key-from
		send|-e x -b word|--body is the whole message
		send|-e x --routing-key-from level|not a JSON path such as .level
		send|-e x --routing-key-from body|not a JSON path such as .level
		send|-e x --routing-key-from .a[|not a path like .items[0].id
		send|-e x --routing-key-from app.{level}|not a JSON path such as .level, a template such as app.{.level}, or regex:PATTERN
		send|-e x --routing-key-from app.{.level|each field needs one pair of braces, as in app.{.level}
		send|-e x --routing-key-from app.{{.level}}|each field needs one pair of braces
		send|-e x --routing-key-from app.level}|each field needs one pair of braces
		send|-e x --routing-key-from app.%{.level}|leave out the % or $ before a field's brace
		send|-e x --routing-key-from app.{regex:(a)}|regex: takes the whole argument, so it cannot be in a template
		send|-e x --routing-key-from regex:|the regular expression is empty
		send|-e x --routing-key-from regex:(a|not a valid regular expression
		emit_log||--routing-key-from needs a direct or topic exchange
		emit_log_headers|a=b|--routing-key-from needs a direct or topic exchange
		emit_log_topic|-p error|--routing-key-from cannot be combined with --severity or --prio-prefix
		emit_log_direct|--prio-prefix|--routing-key-from cannot be combined with --severity or --prio-prefix
	END
}

log_lines() { seq "$1" "$2" | sed 's/.*/{"n":&,"level":"app.&"}/'; } # FIRST LAST

@test "a followed log keeps every line and its key through rotations and restarts" {
	local ship=(emit_log_topic -e "$q" -l -f app.json --follow --checkpoint state --routing-key-from .level other)
	{ log_lines 1 300 && printf '{"n":301,"lev'; } >app.json
	spawn sender "${ship[@]}"
	await_depth 60 300 "$q"
	echo 'el":"app.301"}' >>app.json
	mv app.json app.json.1
	log_lines 302 600 >app.json
	await_depth 60 600 "$q"
	kill -TERM "$sender_pid"
	await_end "$sender_pid"
	for first in 601 1201; do
		log_lines "$first" $((first + 299)) >>app.json
		mv app.json "app.json-2026$(printf %04d "$first")"
		log_lines $((first + 300)) $((first + 599)) >app.json
		spawn sender "${ship[@]}"
		await 60 holds $((first + 100)) "$q"
		kill -KILL "$sender_pid"
		await_end "$sender_pid"
	done
	"${ship[@]/%--follow/--follow=once}"
	receive -q "$q" --until-empty -F '%r %s\n' | sort -u >got
	log_lines 1 1800 | paste -d ' ' <(seq -f app.%.0f 1800) - | sort | diff - got
}
