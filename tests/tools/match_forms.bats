# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The filter forms "in", "in @FILE", "matches" and "now", as the programs use them.  test_condition.c has their corners.
# shellcheck disable=SC2154 # variables of run

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=forms_$BATS_TEST_NUMBER
	printf '{"id":%s}\n' 1 '"2"' 3 '"a,b"' '"é"' | send -l -q "$q"
}

ids() { receive -q "$q" --peek -F '%{.id}\n' --filter "$@" | paste -sd ' '; } # FILTER [OPTION...]

@test "a file of values is read as people save it" {
	local saved
	for saved in '1\n2\né\n' '\xef\xbb\xbf1\r\n\r\n2\r\né' '1\r2\ré\r' ' 1 \n\t2\n \né\n' '1\n"2"\n"\\u00e9"\n' \
		'1.0\n\xef\xbb\xbf2\né\n'; do
		printf %b "$saved" >list
		[ "$(ids '.id in @list')" = '1 2 é' ]
	done
	[ "$(ids '!.id in @list')" = '3 a,b' ]
	[ "$(seq 2 100000 | ids '.id in @/dev/stdin')" = '2 3' ]
}

@test "a file that is missing, has no values or is not text deletes nothing" {
	discard() { move --discard --filter '!.id in @list' "$q"; }
	run -66 discard
	[ "$output" = "move: cannot read 'list': No such file or directory" ]
	printf '\xef\xbb\xbf\r\n \n' >list
	run -64 discard
	[[ $output == *'the list has no values'* ]]
	printf '1\n\xe9\n' >list
	run -65 discard
	[[ $output == *'it is not UTF-8 text; save it as that, with one value on each line' ]]
	echo 3.00000E+00 >list
	run -65 discard
	[[ $output == *'3.00000E+00 looks rounded by a spreadsheet; write all its digits, or put it in double quotes' ]]
	[ "$(ids '.id in @'<(echo '"3.00000E+00"'))" = 3 ]
	echo 1 | iconv -t UTF-16LE >list
	run -65 discard
	echo 1 | iconv -t UTF-16 >list
	run -65 discard
	[[ $output == *"'iconv -f UTF-16 -t UTF-8'" ]]
	[ "$(depth "$q")" = 5 ]
	iconv -f UTF-16 -t UTF-8 list >converted
	mv converted list
	discard
	[ "$(ids .id)" = 1 ]
}

@test "a discard refuses a file with several columns, and takes a quoted line literally" {
	printf '1\na,b\n' >list
	[ "$(ids '.id in @list')" = '1 a,b' ]
	run -64 move --discard --filter '!.id in @list' "$q"
	[[ $output == *"'a,b' looks like a list"*', or one bare value on each line of a file'*'in double quotes'* ]]
	printf '1\n"a,b"\n' >list
	move --discard --filter '!.id in @list' "$q"
	[ "$(ids .id)" = '1 a,b' ]
}

@test "a discard refuses a file whose only line has blanks, but takes blanks in one of several lines" {
	send -q "$q" '{"id":"1 2"}'
	echo 1 2 >list
	run -64 move --discard --filter '!.id in @list' "$q"
	[[ $output == *"'1 2' looks like a list"* ]]
	echo 3 >>list
	move --discard --filter '!.id in @list' "$q"
	[ "$(ids .id)" = '3 1 2' ]
}

@test "in and matches read a compressed body, and a negation does not select what PCRE2 gave up on" {
	printf '{"id":"status 503"}' | gzip | send -q "$q" -
	[ "$(ids 'body matches \b5\d\d\b')" = 'status 503' ]
	[ "$(ids '.id in 3,status 503')" = '3 status 503' ]
	send -q "$q" "{\"id\":\"$(printf %040d 0)!\"}"
	run -1 move --discard --until-done --filter '!.id matches ^(\d+)+$' "$q"
	[[ $output == *"PCRE2 gave up matching '.id'"*'; simplify the expression'*'discarded 3 messages'* ]]
	move --discard --until-done --filter '!.id matches ^\d+$' "$q"
	[ "$(ids .id)" = '1 2 3' ]
}

@test "a discard by age keeps newer messages, and those without a timestamp" {
	send -q "$q" --timestamp="$(($(date +%s) - 25 * 3600))" '{"id":"old"}'
	send -q "$q" --timestamp="$(($(date +%s) - 23 * 3600))" '{"id":"new"}'
	TZ=XXX-11 move --discard --filter 'timestamp<now-1d' "$q"
	[ "$(ids .id)" = '1 2 3 a,b é new' ]
}

@test "expect takes the forms, and its -H NAME=VALUE keeps a name with such a word" {
	local publish=(-- send -e amq.topic -r "$q" -H tenant=acme -H 'logged in user=bob' 'status 503')
	run -1 expect --none -e amq.topic -r "$q" -W 60 -H 'logged in user=bob' -H 'tenant in acme,globex' \
		--filter 'body matches 5\d\d' "${publish[@]}"
	[[ $output == 'expect: a forbidden message arrived:'* ]]
}
