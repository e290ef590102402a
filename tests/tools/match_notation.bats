# SPDX-License-Identifier: MIT
# Lists, regular expressions and topic patterns where a filter takes a glob or a text.
# shellcheck disable=SC2154 # variables of run

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	q=dialect_$BATS_TEST_NUMBER
	queue declare "$q"
	queue bind "$q" amq.topic '#'
}

publish() { send -e amq.topic --message-type "$1" -r "$@"; } # KEY BODY

@test "move --discard refuses a negated value in another notation, and its advice deletes only what was meant" {
	local filter advice instead
	publish order.new 'order 17'
	while IFS=';' read -r filter advice instead; do
		publish spam.new spam
		run -64 move --discard --filter "$filter" "$q"
		echo "$filter: $output"
		[[ ${#lines[@]} == 1 && $output == *'could delete every message, because '*"$advice"* ]]
		[ "$(depth "$q")" -eq 2 ]
		run -0 eval "move --discard $instead $q"
		[[ $output == 'move: discarded 1 message'* ]]
		[ "$(receive -q "$q" --peek)" = 'order 17' ]
	done <<-'END'
		body!~^order;looks like a regular expression: write --filter '!FIELD matches REGEX';--filter '!body matches ^order'
		!body~17$;'!FIELD matches REGEX';--filter '!body matches 17$'
		body!~order;looks like a part of the body: write --filter '!body~*TEXT*';--filter '!body~*order*'
		routing-key!~order.#;looks like a topic pattern: write --filter '!FIELD matches ^KEY(\.|$)' for KEY.#;--filter '!routing-key matches ^order(\.|$)'
		type!=order*;looks like a glob: write --filter '!FIELD~GLOB';--filter '!type~order*'
		type!=invoice,order.new;looks like a list: write --filter '!FIELD in A,B';--filter '!type in invoice,order.new'
		!type in invoice|order.new;looks like a list: write --filter '!FIELD in A,B';--filter '!type in invoice,order.new'
		!type in invoice order.new;looks like a list: write --filter '!FIELD in A,B';--filter '!type in invoice,order.new'
		!type matches invoice,order;write --filter '!FIELD matches A|B';--filter '!type matches invoice|order'
		!body matches /order/;an expression between slashes: write --filter '!FIELD matches REGEX' without them;--filter '!body matches order'
		body!~*order*|*invoice*;write --filter '!FIELD matches A|B';--filter '!body matches order|invoice'
	END
}

@test "the refusal does not depend on the queue, and holds for a dry run" {
	run -64 move --discard --filter 'type!=a,b' "$q"
	run -64 move --discard --dry-run --filter 'type!=a,b' "$q"
	run -64 move --discard --filter 'type!=a,b' "$q.missing"
}

@test "the advice for a literal value spares the message that has it" {
	local filter advice instead body
	while IFS=';' read -r filter advice instead body; do
		printf '%s\n' "$body" '{"a":["c"],"s":"x"}' | send -l -q "$q"
		run -64 move --discard --filter "$filter" "$q"
		echo "$filter: $output"
		[[ $output == *"only if the field itself can have that value, $advice ("* ]]
		move --discard --filter "$instead" "$q"
		[ "$(receive -q "$q" --until-empty)" = "$body" ]
	done <<-'END'
		body!~MSH|*;add :string to the field's name;body:string!~MSH|*;MSH|1
		!body~*"a|b"*;add :string to the field's name;!body:string~*"a|b"*;say "a|b"
		.s!=a,b;add :string to the field's name;.s:string!=a,b;{"s":"a,b"}
		.s!=C:\bin;add :string to the field's name;.s:string!=C:\bin;{"s":"C:\\bin"}
		.a!=["a","b"];add :json to the field's name;.a:json!=["a","b"];{"a":["a","b"]}
		!.s in a b;put it in double quotes;!.s in "a b";{"s":"a b"}
		!.s in "a" b;put it in single quotes;!.s in '"a" b';{"s":"\"a\" b"}
		!.s matches /api/;put a backslash before its first slash or comma;!.s matches \/api/;{"s":"/api/1"}
		!.s matches a,b;put a backslash before its first slash or comma;!.s matches a\,b;{"s":"a,b"}
	END
}

@test "a discard does not compare a word with a JSON list" {
	send -q "$q" '{"env":"prod"}'
	run -0 move --discard --filter '.env:json!=["prod","staging"]' "$q"
	[[ $output == *"'.env' is a string, which cannot be compared with"*'discarded 0 messages'* ]]
}

@test "a search that selects nothing warns of such a value, and never advises more filters" {
	local option advice
	[ -z "$(receive -q "$q" --peek --grep 'error|fail' 2>&1)" ]
	publish order.new 'an error, x^1'
	while IFS=';' read -r option advice; do
		run -0 receive -q "$q" --peek "$option"
		echo "$option: $output"
		[[ ${#lines[@]} == 1 && $output == "receive: warning: nothing matched, and "*"$advice"* ]]
	done <<-'END'
		--grep=error|fail;'error|fail' looks like a list: write --filter 'FIELD matches A|B'
		--filter=type=order.new,invoice;write --filter 'FIELD in A,B'
		--grep=error$;looks like a regular expression: write --filter 'FIELD matches REGEX'
		--filter=routing-key=order.#;a topic pattern: write --filter 'FIELD matches ^KEY(\.|$)' for KEY.#
		--filter=type=order*;looks like a glob: write --filter 'FIELD~GLOB'
	END
	for option in --grep=error,fail '--grep=*' '--filter=type="order.new,invoice"'; do
		[ -z "$(receive -q "$q" --peek "$option" 2>&1)" ]
	done
	send -q "$q" '^1'
	[ "$(receive -q "$q" --peek --grep '^1' 2>&1)" = $'an error, x^1\n^1' ]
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
@test "expect --none warns of such a value in -H, which may be meant literally" {
	need_steady_broker
	local none=(expect -e amq.topic --none -W 3) log=(send -e amq.topic -r app -H level=error boom)
	run -0 "${none[@]}" -H 'level=error|fatal' -- "${log[@]}"
	[[ $output == "expect: warning: nothing matched, and 'error|fatal' looks like a list"* ]]
	run -0 "${none[@]}" -H level=fatal -- "${log[@]}"
	[ -z "$output" ]
	run -1 "${none[@]}" -H 'level=error|fatal' -- send -e amq.topic -r app -H 'level=error|fatal' boom
	[[ $output != *warning* ]]
}
