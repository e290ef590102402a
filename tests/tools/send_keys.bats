# SPDX-License-Identifier: MIT
# -K: each line carries its routing key. usage.bats has the conflicts with other options.
# shellcheck disable=SC2154 # variables of broker.bash

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=keys_$BATS_TEST_NUMBER
	bom=$'\xef\xbb\xbf'
	exchange declare "$q" topic
	queue declare "$q"
	queue bind "$q" "$q" '#'
}

# Empties the queue. The arguments may have printf's escapes.
arrived() { # KEY=BODY...
	receive -q "$q" --until-empty -F '%r=%s\n' >got
	printf '%b\n' "$@" | diff -a - got
}

@test "the key ends at the first delimiter, and the body is unchanged" {
	printf 'a.b:Login: root\n:no key\nempty:\n ö : \0\xff\r\nlast:line' >input
	for sender in send emit_log_topic; do
		run -0 "$sender" -e "$q" -K : --rate 1000 <input
		[[ $output == "$sender: warning: the routing key '' in line 2 of standard input is empty; "* ]]
		arrived 'a.b=Login: root' '=no key' empty= ' ö = \0\xff\r' last=line
	done
	queue bind "$q" amq.direct "$q"
	emit_log_direct -e amq.direct --key-delimiter=, <<<"$q,direct"
	send -e '' -K , <<<"$q,by name"
	arrived "$q=direct" "$q=by name"
}

@test "delimiters are written as for -D, and -0 or -D may come before or after" {
	printf 'a\t1\n' | send -e "$q" -K '\t'
	printf 'b\0002\n' | send -e "$q" -K '\0'
	printf 'c\n3\n3\0\n\0' | send -e "$q" -0 -K '\n'
	printf 'd\r\n4;' | send -e "$q" -K '\r\n' -D ';'
	printf 'e:5\r\nf:6\r\n' | send -e "$q" -K '\x3a' -D '\r\n'
	arrived a=1 b=2 'c=3\n3' = d=4 e=5 f=6
	run -64 send -e "$q" -K '\r\n' </dev/null
	run -64 send -e "$q" -K '\r\n' -D '\r\n' </dev/null
}

@test "what receive_logs_topic wrote comes back with the same keys and bodies" {
	queue declare "$q.copy"
	queue bind "$q.copy" "$q" '#'
	{ printf '\n:\n a:b \r\n' && random_bytes 4000; } >bodies
	for key in kern.critical '' 'ö x' "$(printf %0255d 0)"; do send -e "$q" -r "$key" -l -f bodies; done
	receive -q "$q" --until-empty -F '%r %S %s' >original
	receive_logs_topic -e "$q" -q "$q.copy" --until-empty '#' >log
	emit_log_topic -e "$q" -K : <log
	[ -s original ]
	receive -q "$q" --until-empty -F '%r %S %s' | cmp - original
}

@test "a line without the delimiter is sent whole, with the key from the command line" {
	printf 'a:1\nno key\n\nb:2\n' >input
	send -e "$q" -r other -K : -f input
	arrived a=1 'other=no key' other= b=2
	emit_log_topic -e "$q" -K : '' <input
	arrived a=1 '=no key' = b=2
}

@test "a missing, long or malformed key ends the run with the line's number" {
	for row in 'plain|it has no key delimiter, and no routing key was given' \
		"$(printf %0256d 0):x|the routing key has more than 255 bytes" '\xf6:x|the routing key is not UTF-8'; do
		printf 'a:1\n\n%b\nb:2\n' "${row%|*}" >input
		for sender in send emit_log_topic; do
			run -65 "$sender" -e "$q" -K : - <input
			[ "${lines[0]}" = "$sender: cannot send line 3 of standard input: ${row#*|}" ]
			arrived a=1
		done
	done
}

@test "a BOM is no part of a key, and empty lines are skipped" {
	printf '%s\n' "${bom}a:1" '' $'\r' "$bom" "${bom}b:${bom}2" '' >input
	run -0 on_terminal "send -e $q -K : -f input"
	[[ $output == *"sent 2 messages to exchange '$q'"* && $output != *hint* ]]
	arrived a=1 "b=${bom}2"
	printf '%sa:1\0\0' "$bom" | send -e "$q" -K : -0
	send -e "$q" -K : <<<''
	arrived a=1
}

@test "UTF-16 is refused" {
	echo kern.info:1 | iconv -t UTF-16 >input
	run -65 send -e "$q" -K : -f input
	[[ $output == *'it is UTF-16 text'* ]]
	[ "$(depth "$q")" -eq 0 ]
}

@test "an unroutable line is reported with its own key" {
	queue bind "$q" amq.direct "$q"
	printf '%s\n' "$q:1" '' unbound:2 '' "$q:3" >input
	run -67 send -e amq.direct -r "$q" -K : -f input
	[[ ${lines[0]} == *"with routing key 'unbound'"*'the first is line 3 of input' ]]
	run -0 emit_log_direct -e amq.direct -K : -f input
	[ "$output" = "emit_log_direct: warning: no queue receives 'unbound' via 'amq.direct'" ]
}

@test "the reject file gets whole lines, and can be sent again" {
	queue bind "$q" amq.topic "$q"
	printf '%s\n' "$q:1" '' plain "$q.later:2:2" "$q:3" >input
	run -65 send -e amq.topic -K : -f input --on-error=skip --reject-file bad
	arrived "$q=1" "$q=3"
	[ "$(<bad)" = $'plain\n'"$q.later:2:2" ]
	queue bind "$q" amq.topic "$q.later"
	send -e amq.topic -K : -f bad -r "$q"
	arrived "$q=plain" "$q.later=2:2"
}

@test "unsent lines of a pipe keep their keys" {
	printf 'a:1\n\nplain\nb:2\n' >input
	run -65 send -e "$q" -K : --reject-file bad < <(cat input)
	[[ $output == *'2 records were read from standard input but not sent'* ]]
	send -e "$q" -K : -r other -f bad
	arrived a=1 other=plain b=2
}

@test "a checkpoint passes empty lines, and stops before a bad one" {
	for follow in '' --follow=once; do
		ship=(send -e "$q" -K : -f "log$follow" --checkpoint "state$follow" ${follow:+"$follow"})
		printf '%s\n' "${bom}a:1" '' >"log$follow"
		"${ship[@]}"
		printf '%s\n' b:2 '' plain c:3 >>"log$follow"
		run -65 "${ship[@]}"
		[[ $output == *'cannot send line 5 of '* ]]
		"${ship[@]}" -r other
		arrived a=1 b=2 other=plain c=3
	done
}

@test "a followed log is split across rotation" {
	printf '%sa:1\n\nb' "$bom" >log
	spawn sender emit_log_topic -e "$q" -K : -f log --follow --checkpoint state
	await_depth 60 1 "$q"
	printf 'b:2\n\n' >>log
	mv log log.1
	echo "${bom}c:3" >log
	await_depth 60 3 "$q"
	arrived a=1 bb=2 c=3
	[ ! -s sender.err ]
}

@test "with -t, the severity is that of each line's key" {
	printf '%s\n' kern.critical:1 :2 3 | emit_log_topic -e "$q" -K : -t app cron.info
	run -0 receive -q "$q" --until-empty -F '%r %a %{facility} %{severity} %s,'
	[ "$output" = 'kern.critical app kern critical 1, app user notice 2,cron.info app cron info 3,' ]
}

@test "the first suspicious key gets a warning, and is sent as it is" {
	local advice='-K does not read CSV, and sends each key as it is'
	while IFS='|' read -r key mistake; do
		printf '%b\n' 'grüß dich,1' "$key,2" '"again",3' >input
		run -0 emit_log_topic -e "$q" -K , -f input
		[ "$output" = "emit_log_topic: warning: the routing key '$key' in line 2 of input $mistake; $advice" ]
		arrived 'grüß dich=1' "$key=2" '"again"=3'
	done <<-'END'
		"app.error"|is quoted
		'app|is quoted
		|is empty
		app |begins or ends with a blank
		 app|begins or ends with a blank
		app\t|has a control character
		a\0p|has a control character
	END
	run -0 send -e "$q" -r '' -K , <<<'no key'
	[ -z "$output" ]
	run -0 send -e "$q" -K , <<<$'app\xc2\xa0,1'
	[[ $output == *'has a no-break space'* ]]
}

@test "input whose lines end with CR alone gets a warning" {
	printf 'a:1\rb:2\r' >input
	run -0 send -e "$q" -K : -f input
	[ "$output" = "send: warning: input has no LF, so all of it is one message; -D '\r' splits at CR" ]
	run -0 send -e "$q" -K : -D '\r' -f input
	[ -z "$output" ]
	run -0 send -e "$q" -K : <<<$'c:3\r4'
	[ -z "$output" ]
	arrived 'a=1\rb:2\r' a=1 b=2 'c=3\r4'
}

@test "a letter or 0 as a delimiter gets a warning" {
	local advice="put quotes around an escape such as '\\t', or write '\\x74' to silence this"
	run -0 send -e "$q" -K t <<<'atb'
	[ "$output" = "send: warning: the delimiter is the character t; $advice" ]
	run -0 send -e "$q" -r k -D 0 < <(printf 102)
	[[ $output == 'send: warning: the delimiter is the character 0; '* ]]
	run -0 send -e "$q" -K '\x74' <<<'atc'
	[ -z "$output" ]
	run -0 receive -q "$q" --until-empty -D n
	[[ ${lines[0]} == 'receive: warning: the delimiter is the character n; '* && ${lines[1]} == bn1n2ncn ]]
}
