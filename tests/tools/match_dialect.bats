# SPDX-License-Identifier: MIT
# Regular expressions and topic patterns where a filter takes a glob or a text.
# shellcheck disable=SC2154 # variables of run
# bats file_tags=anybroker

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	q=dialect_$BATS_TEST_NUMBER
	queue declare "$q"
	queue bind "$q" amq.topic '#'
}

publish() { send -e amq.topic --message-type "$1" -r "$@"; } # KEY BODY

@test "move --discard keeps what a pattern of another dialect would spare, and so does the spelling that it suggests" {
	local filter advice
	publish order.new 'order 17'
	while read -r filter advice; do
		publish spam.new spam
		run -0 move --discard --filter "$filter" "$q"
		[[ $output == *"only as "*"$advice, or put a literal value in double quotes"* ]]
		run -0 eval "move --discard ${advice#*; use } $q"
		[[ $output != *warning* ]]
		[ "$(receive -q "$q" --peek)" = 'order 17' ]
	done <<-'END'
		body!~^order a regular expression or topic pattern; use --filter 'body!~order*'
		!body~17$ --filter 'body!~*17'
		body!~order.* --filter 'body!~*order*'
		body!~order|invoice --filter 'body!~*order*' --filter 'body!~*invoice*'
		routing-key!~order.# --filter 'routing-key!~order' --filter 'routing-key!~order.*'
		routing-key!=order.* --filter 'routing-key!~order.*'
		type!~.*order.* --filter 'type!~*order*'
		body!~(?i)^ORD --filter 'body!~[Oo][Rr][Dd]*'
		body!~*order*|*invoice* a list of globs; use --filter 'body!~*order*' --filter 'body!~*invoice*'
		type!=order* a glob; use --filter 'type!~order*'
		type!=invoice,order.new a list; use --filter 'type!=invoice' --filter 'type!=order.new'
		type!={invoice,order*} a list; use --filter 'type!=invoice' --filter 'type!~order*'
	END
}

@test "a regular expression that selects nothing gets one warning, if a message would have matched as meant" {
	local option spelling
	printf '%s\n' 17 18 21 | send -l -q "$q"
	while read -r option spelling; do
		run -0 move "$option" -e amq.direct "$q"
		[[ $output == *"nothing was selected, because 'body' matches '"*"; use --filter '$spelling'" ]]
		[ "${#lines[@]}" -eq 1 ]
	done <<-'END'
		--grep=^1 body~1*
		--filter=body~^1 body~1*
		--grep=1.*8 body~*1*8*
		--grep=^\d+ body~[0-9]*
	END
	run -0 move --discard --filter 'body~^1' "$q"
	[[ $output == *"use --filter 'body~1*', first with --dry-run"* ]]
	run -0 receive -q "$q" --peek --grep '^1'
	[[ $output == *"use --filter 'body~1*'" ]]
	[ -z "$(receive -q "$q" --peek --grep '^3' 2>&1)" ]
	[ -z "$(receive -q "$q" --peek --grep '^1' --grep 2 2>&1)" ]
	send -q "$q" 'x^1'
	[ "$(receive -q "$q" --peek --grep '^1' 2>&1)" = 'x^1' ]
	send -q "$q" -H event=order-new x
	run -0 receive -q "$q" --peek --filter 'event~ord.*new'
	[[ $output == *"use --filter 'event~*ord*new*'" ]]
	[ -z "$(receive -q "$q" --peek --filter 'event~order.*' 2>&1)" ]
}

@test "a search that selects nothing warns for every reading, and is otherwise silent" {
	local option kind
	publish order.new 'an error'
	while IFS=: read -r option kind; do
		run -0 receive -q "$q" --peek "$option"
		if [ -n "$kind" ]; then
			[[ $output == *"nothing was selected, because "*" only as $kind"* ]]
		else
			[ -z "$output" ]
		fi
	done <<-'END'
		--grep=error|fail:a regular expression
		--grep=error$:a regular expression
		--grep=(?i)ERROR:a regular expression
		--filter=routing-key=order.#:a regular expression or topic pattern
		--filter=type~order*|invoice*:a list of globs
		--filter=type=order*:a glob
		--filter=type=order.new or invoice:a list; use --filter type=order.new, and in another run --filter type=invoice
		--grep=fatal|fail:
		--grep=error,fail:
		--filter=type=invoice,refund:
		--filter=type="order.new,invoice":
	END
}

@test "inner quotes turn the check off, and a move that deletes nothing has none" {
	publish order.new 'order 17'
	queue declare "$q.to"
	run -0 move --filter 'body!~^order' "$q" "$q.to"
	[[ $output != *warning* ]]
	await_depth 60 1 "$q.to"
	run -0 move --discard --filter 'body!~"^order"' "$q.to"
	[[ $output != *warning* ]]
	[ "$(depth "$q.to")" -eq 0 ]
}

# bats test_tags=slow
@test "expect --none passes, but warns once if the whole message would have matched as meant" {
	need_steady_broker
	local none=(expect -e amq.topic --none -W 3 --grep 'ERROR|FATAL') log=(send -e amq.topic -r app -H host=a -l)
	run -0 "${none[@]}" -- "${log[@]}" <<<$'ERROR boom\nFATAL'
	[ "$output" = "expect: warning: ignoring messages in which 'body' matches 'ERROR|FATAL' only as a regular expression or topic pattern; use --filter 'body~*ERROR*', and in another run --filter 'body~*FATAL*'" ]
	run -0 "${none[@]}" -H host=b -- "${log[@]}" <<<'ERROR boom'
	[ -z "$output" ]
}
