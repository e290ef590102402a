# SPDX-License-Identifier: MIT
# --multiline if no line ends an entry: the pattern never matches, or a follower is stopped.
# shellcheck disable=SC2154 # follow.bash sets q

bats_require_minimum_version 1.5.0
load ../broker
load ../follow

joined() { send -q "$q" -l --multiline '^entry' -f app.log "$@" 2>&1; }
warning() { echo "send: warning: the pattern of --multiline matches none of $1 lines of app.log, so they are joined"; }

@test "a pattern that matches no line of a short input gets a warning" {
	seq 2 >app.log
	[ "$(joined)" = "$(warning 2)" ]
	for text in '' '1\n' 'entry\n2\n3\n' '1\n2\nentry\n' '\xef\xbb\xbfentry\r\n2\r\n'; do
		printf %b "$text" >app.log
		run -0 joined
		[ -z "$output" ]
	done
}

@test "a pattern that matches none of the first 100 lines gets one warning" {
	{ seq 99; echo entry; seq 200; } >app.log
	[ -z "$(joined)" ]
	{ seq 100; echo entry; seq 200; } >app.log
	[ "$(joined)" = "$(warning 100)" ]
}

@test "a resumed run may begin inside an entry, so it warns only after 100 lines" {
	for how in --lines --follow=once; do
		rm -f state
		echo entry >app.log
		joined --checkpoint state "$how"
		seq 99 >>app.log
		[ -z "$(joined --checkpoint state "$how")" ]
		seq 100 >>app.log
		[ "$(joined --checkpoint state "$how")" = "$(warning 100)" ]
	done
}

@test "a follower without a checkpoint sends its last entry when it is stopped" {
	printf 'entry 1\nentry 2\n crash\n' >app.log
	spawn sender send -q "$q" -l --multiline '^entry' -f app.log --follow
	await 10 holds 1 "$q"
	stop
	[ "$(receive -q "$q" --until-empty -F '<%s>')" = $'<entry 1><entry 2\n crash>' ]
}
