# SPDX-License-Identifier: MIT
# Slips in a move's options that would spoil or misroute the copies.
# shellcheck disable=SC2154 # variables of run

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	q=slips_$BATS_TEST_NUMBER
	queue declare "$q"
	queue declare "$q.to"
}

@test "a transform that turns a body into null fails, and the message stays" {
	local expected body printed
	while IFS='|' read -r expected body printed; do
		send -q "$q" -b "$body"
		run "-$expected" move --transform "printf '$printed'" "$q" "$q.to"
		if [ "$expected" -eq 0 ]; then
			[ -z "$output" ]
			receive -q "$q.to" -c 1 -W 60
		else
			[[ $output == *'cannot transform a message: the command printed only null'* ]]
			[ "$(receive -q "$q" -c 1 -W 60)" = "$body" ]
			[ "$(depth "$q.to")" -eq 0 ]
		fi
	done <<-'END'
		65|{"a":1}|null\n
		65|{"a":1}| null\r\n
		65|{} {}|null\nnull\n
		0| null |null\n
		0|{"a":1}|"null"
		0|{"a":1}|[null]
		0|{"a":1}|nullable
		0|{} {}|null\n1\n
		0|{"a":1}|nul
	END
	send -q "$q" '{"a":1}'
	[ "$(receive -q "$q" -c 1 -W 60 --transform 'echo null' 2>&1)" = null ]
}

@test "a JSON null names no destination, but a filter can select it" {
	queue declare null
	printf '%s\n' '{"to":null}' '{"to":"null"}' | send -l -q "$q"
	run -65 move --routing-key-from .to "$q"
	[[ $output == *"cannot move 1 message of queue '$q': field '.to' is missing or null"* ]]
	[ "$(receive -q null --until-empty)" = '{"to":"null"}' ]
	run -65 move --exchange-from .to "$q"
	[[ $output == *"field '.to' is missing or null"* ]]
	move --filter .to --filter .to=null -c 1 "$q" "$q.to"
}

@test "--unset with a comma gets one warning on a terminal, and still removes that one name" {
	local warnings options
	while read -r warnings options; do
		run -0 on_terminal "move $options $q $q.to"
		[ "$(grep -c "'a,b' as one name; to remove several, repeat the option" <<<"$output")" -eq "$warnings" ]
		[ "$(grep -c warning <<<"$output")" -eq "$warnings" ]
	done <<-'END'
		1 --unset a,b
		1 --unset a,b --unset c,d
		0 --unset a --unset b
		0 --unset 'x-*' -H list=a,b
	END
	publish_pika '' "$q" x '{"headers": {"a": "1", "a,b": "2"}}'
	run -0 move --unset a,b "$q" "$q.to"
	[ -z "$output" ]
	[ "$(receive -q "$q.to" --peek --filter a --filter '!header:"a,b"' 2>/dev/null)" = x ]
}
