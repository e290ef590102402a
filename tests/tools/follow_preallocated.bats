# SPDX-License-Identifier: MIT
# --follow=once on a log whose writer extends it with NULs, and then overwrites those with lines.
# shellcheck disable=SC2154 # set by setup

bats_require_minimum_version 1.5.0
load ../broker
load ../follow

preallocate() { head -c 300000 /dev/zero >app.log; }
fill() { dd of=app.log bs=1 seek="$(tr -d '\0' <app.log | wc -c)" conv=notrunc 2>/dev/null; }
envelopes() { seq -f '{"payload":"%g"}' "$@"; }
queue_has_numbers() { diff <(seq "$1") <(receive -q "$q" --until-empty); } # LAST
position_is_at_end_of() { grep "\"offset\": $(wc -c <"$1")," state; }

# bats test_tags=core
@test "each run sends the lines that have replaced NULs" {
	preallocate
	for first in 1 301 601; do
		seq "$first" $((first + 299)) | fill
		quietly_once --max-message 9
	done
	quietly_once
	queue_has_numbers 900
}

@test "each run sends the envelopes and multiline messages that have replaced NULs" {
	preallocate
	envelopes 100 | fill
	quietly_once -J
	envelopes 101 200 | fill
	quietly_once -J
	queue_has_numbers 200
	rm state
	preallocate
	seq 300 | fill
	quietly_once --multiline '^[0-9]'
	printf '301\n more\n' | fill
	quietly_once --multiline '^[0-9]'
	diff <(seq -f '%g|' 300; printf '301\n more|\n') <(receive -q "$q" --until-empty -F '%s|\n')
}

@test "a log of only NULs, and a half-written line, are read again" {
	preallocate
	quietly_once
	{ seq 300; printf 30; } | fill
	quietly_once
	echo 1 | fill
	quietly_once
	queue_has_numbers 301
}

@test "the lines that replaced NULs before a rotation are sent, and the position then passes the rest" {
	preallocate
	envelopes 100 | fill
	quietly_once -J
	envelopes 101 200 | fill
	cp app.log old
	gzip -S .1.gz app.log
	envelopes 201 201 >app.log
	quietly_once -J
	position_is_at_end_of old
	quietly_once -J
	queue_has_numbers 201
}

@test "the position passes NULs that a line follows, as after a power cut" {
	{ envelopes 1; head -c 300000 /dev/zero; } >app.log
	quietly_once -J
	envelopes 2 2 >>app.log
	quietly_once -J
	position_is_at_end_of app.log
	queue_has_numbers 2
}

@test "a position inside the NULs, as 0.19.0 saved it, is resumed there" {
	printf 'a\n\0\0\0\0' >app.log
	quietly_once
	sed -i.old 's/"offset": [0-9]*/"offset": 5/' state
	quietly_once
	grep '"offset": 5,' state
	printf '\nb\n' >>app.log
	quietly_once
	queue_has a b
}

@test "a writer that cuts off its NULs when it closes the log loses no line" {
	preallocate
	seq 300 | fill
	quietly_once
	seq 301 400 | fill
	truncate -s "$(seq 400 | wc -c)" app.log
	once_with_loss
	diff <(seq 400) <(receive -q "$q" --until-empty | sort -nu)
}
