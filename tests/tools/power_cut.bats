# SPDX-License-Identifier: MIT
# Runs on the files that a power cut leaves: with NULs at their end, or with an unfinished line.

bats_require_minimum_version 1.5.0
load ../broker
load ../follow

nuls() { head -c "$1" /dev/zero; } # COUNT
queue_has_bytes() { cmp <(printf %b "$1") <(receive -q "$q" --until-empty -F '%r=%s|' | sed "s/$q=//g"); }

@test "--follow skips NULs at the start of a line, and a line of only NULs, but keeps inner ones" {
	{ echo a; nuls 300000; printf 'b\n\0\0\n\0\n\nc\0d\0\n'; } >app.log
	quietly_once --max-message 9
	queue_has_bytes 'a|b||c\0d\0|'
	echo much too long >>app.log
	run -65 once --max-message 9
	[[ $output == *'cannot send line 7 of app.log'* ]]
}

@test "a line of only NULs is no message if its newline comes after the run" {
	printf 'a\n\0\0\0' >app.log
	quietly_once
	printf '\nb\n\0\0' >>app.log
	quietly_once
	echo c >>app.log
	quietly_once
	queue_has_bytes 'a|b|c|'
}

@test "NULs at the end of a rotated file are no message" {
	printf 'a\n\0\0\0' >app.log
	quietly_once
	gzip -S .1.gz app.log
	echo b >app.log
	quietly_once
	quietly_once
	queue_has_bytes 'a|b|'
}

@test "--follow -J skips NULs between envelopes" {
	{ printf '{"payload":"a"}\n\n'; nuls 300000; printf '{"payload":"b"}\n\0\0'; } >app.log
	quietly_once -J
	printf '\n{"payload":"c"}\n' >>app.log
	quietly_once -J
	queue_has a b c
}

@test "--multiline begins a message after NULs" {
	printf '1 a\n more\n\0\0%s\n more\n\0\n3 c\n' '2 b' >app.log
	quietly_once --multiline '^[0-9]'
	queue_has_bytes '1 a\n more|2 b\n more|3 c|'
}

@test "NULs stay without --follow, with -0 and -D, and as the delimiter of a key" {
	printf 'a\r\n\0b\r\n' >app.log
	send -q "$q" -l -f app.log
	queue_has_bytes 'a\r|\0b\r|'
	once -D '\n'
	queue_has_bytes 'a\r|\0b\r|'
	rm state
	once -D '\r\n'
	queue_has_bytes 'a|\0b|'
	printf 'a\0\0b\0' >zero.log
	send -q "$q" -0 -f zero.log --follow=once
	queue_has_bytes 'a||b|'
	printf 'k\0a\n\0b\n' >keys.log
	queue bind "$q" amq.fanout
	send -e amq.fanout -K '\0' -f keys.log --follow=once
	queue_has_bytes 'k=a|=b|'
}

@test "a receiver ends NULs with a newline under >>, but no other line, and only if its records are lines" {
	local old option expected
	while read -r old option expected; do
		printf %b "$old" >out
		send -q "$q" m
		receive -q "$q" -c 1 "$option" >>out
		cmp out <(printf %b "$expected")
	done <<-'END'
		a\n\0\0 -c1 a\n\0\0\nm\n
		\0 -F%s\n \0\nm\n
		prefix: -c1 prefix:m\n
		a\0 -0 a\0m\0
		a\0 --raw a\0m
	END
}

@test "a resumed batch ends NULs in its output with one newline" {
	queue declare "$q"
	spawn server rpc-server -q "$q" cat
	for line in a b; do
		echo "$line" >>in
		rpc-call -q "$q" -l -f in --checkpoint state --reject-file failed -W 60 >>out
		nuls 2 >>out
	done
	cmp out <(printf 'a\n\0\0\nb\n\0\0')
}

@test "--joblog ends an unfinished line, and adds nothing to a whole one" {
	for cut in '{"seq":' '\0\0'; do
		printf %b "$cut" >job.log
		for _ in 1 2; do
			send -q "$q" m
			worker -q "$q" -c 1 --joblog job.log --joblog-format json true
		done
		cmp <(head -n 1 job.log) <(printf '%b\n' "$cut")
		[ "$(sed 1d job.log | cut -c 1-8 | xargs -d '\n')" = '{"seq":1 {"seq":1' ]
	done
}
