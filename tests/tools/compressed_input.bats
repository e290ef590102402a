# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Compressed input is refused where lines or JSON are expected, and is ordinary data everywhere else.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=compressed.$BATS_TEST_NUMBER
	gzip_advice="it is compressed with gzip; unpack it with 'gzip -dc'"
	printf '{"payload":"%s"}\n' one two >plain
	gzip <plain >dump.gz
	declare_queue "$q"
}

queue_is() { receive -q "$q" --until-empty "${@:2}" | cmp - "$1"; } # FILE [OPTION...]

@test "a compressed file is refused by every reader of lines or JSON, before a checkpoint exists" {
	for options in -l -J '-J -0' '-l --multiline ^x' '-l --follow=once' '-J --follow'; do
		# shellcheck disable=SC2086 # several options
		run -65 send -q "$q" $options -f dump.gz --checkpoint state
		[ "$output" = "send: cannot read dump.gz: $gzip_advice" ]
	done
	run -65 rpc-call -q "$q" -l -f dump.gz --checkpoint state --reject-file rejects
	[ "$output" = "rpc-call: cannot read dump.gz: $gzip_advice" ]
	run -65 send -e amq.topic -K : <dump.gz
	[ "$output" = "send: cannot read standard input: $gzip_advice" ]
	run -65 sandbox --definitions dump.gz true
	[ "$output" = "sandbox: cannot load the definitions in 'dump.gz': $gzip_advice" ]
	[ ! -e state ]
	queue_is /dev/null
}

@test "compressed data from a pipe is refused" {
	run -65 send -q "$q" -l < <(cat dump.gz)
	[ "$output" = "send: cannot read standard input: $gzip_advice" ]
	run -65 send -q "$q" -J --on-error=skip --reject-file rejects < <(cat dump.gz)
	[ "$output" = "send: cannot read standard input: $gzip_advice" ]
	run -65 rpc-call -q "$q" -l < <(cat dump.gz)
	[[ $output == *"rpc-call: cannot read standard input: $gzip_advice"* ]]
	[[ $output != *'incomplete record'* ]]
	queue_is /dev/null
}

@test "the named command unpacks the format of each compressor that is installed" {
	local packer unpack
	for packer in gzip xz zstd lz4 'lz4 -l' bzip2 lzip lzop 'compress -f' 'zip -q - plain'; do
		command -v "${packer%% *}" >/dev/null || continue
		[[ $packer != zip* ]] || command -v unzip >/dev/null || continue
		cat plain plain | $packer >packed
		run -65 send -q "$q" -l -f packed
		[[ $output =~ "compressed with ${packer%% *}".*"; unpack it with '"(.*)\'$ ]]
		unpack=${BASH_REMATCH[1]/ARCHIVE MEMBER/packed plain}
		$unpack <packed | head -n 2 | send -q "$q" -l
		queue_is plain
	done
}

@test "the output of pzstd is refused as zstd" {
	command -v pzstd >/dev/null || skip "pzstd is not installed"
	pzstd -q <plain >packed
	run -65 send -q "$q" -l -f packed
	[ "$output" = "send: cannot read packed: it is compressed with zstd; unpack it with 'zstd -dc'" ]
	zstd -dc packed | send -q "$q" -l
	queue_is plain
}

@test "a tar archive is refused, and the advice leads from a compressed one to its lines" {
	local advice="it is a tar archive; unpack it with 'tar -xO'"
	for format in gnu ustar pax; do
		tar --format "$format" -czf dump.tar.gz plain
		gzip -dc dump.tar.gz >dump.tar
		run -65 send -q "$q" -l < <(gzip -dc dump.tar.gz)
		[ "$output" = "send: cannot read standard input: $advice" ]
		gzip -dc dump.tar.gz | tar -xO | send -q "$q" -l
		queue_is plain
	done
	for options in -l -J '-l --follow=once'; do
		# shellcheck disable=SC2086 # several options
		run -65 send -q "$q" $options -f dump.tar --checkpoint state
		[ "$output" = "send: cannot read dump.tar: $advice" ]
	done
	run -65 rpc-call -q "$q" -l -f dump.tar
	[ "$output" = "rpc-call: cannot read dump.tar: $advice" ]
	run -65 sandbox --definitions dump.tar true
	[ "$output" = "sandbox: cannot load the definitions in 'dump.tar': $advice" ]
	send -q "$q" -f dump.tar
	queue_is dump.tar --raw
}

@test "text that has the letters of tar's magic in their place is sent" {
	for word in mustard 'mustar  d' mustar000; do
		printf '%256s%s and cress\n' '' "$word" >input
		run -0 send -q "$q" -l -f input
		[ -z "$output" ]
		queue_is input
	done
}

@test "lines that only resemble a signature are sent" {
	for text in 'BZh9 is a word' '1234 1AY&SY' 'rest1AY&SY' 'BZhx1AY&SY' 'PK' 'P*M' 'LZIP archive' $'\x1f\x8b' $'a\n\x1f\x8b\x08'; do
		printf '%s\n' "$text" >input
		run -0 send -q "$q" -l -f input
		[ -z "$output" ]
		queue_is input
	done
}

@test "one whole message, and the records of -0 and -D, may be compressed" {
	send -q "$q" -f dump.gz
	queue_is dump.gz --raw
	send -q "$q" - < <(cat dump.gz)
	queue_is dump.gz --raw
	printf '\x1f\x8b\x08x' >record
	for options in -0 '-D ,' '-D \n' '-D \r\n'; do
		# shellcheck disable=SC2086 # an option and its argument
		send -q "$q" $options -f record
		queue_is record --raw
	done
}

@test "a rotated gzip file is still followed, by the log's name and by a glob" {
	for name in app.log 'app.log*'; do
		rm -f state app.log.1.gz
		head -n 1 plain >app.log
		send -q "$q" -l --follow=once -f "$name" --checkpoint state
		tail -n 1 plain >>app.log
		gzip -S .1.gz app.log
		: >app.log
		send -q "$q" -l --follow=once -f "$name" --checkpoint state
		queue_is plain
	done
}

@test "with a checkpoint, the start of the file decides, and not the bytes at the offset" {
	echo one >input
	send -q "$q" -l -f input --checkpoint state
	printf '\x1f\x8b\x08two\n' >>input
	send -q "$q" -l -f input --checkpoint state
	queue_is input
	printf '\x1f\x8b\x08one\n' | tee record >input.gz
	send -q "$q" -D '\n' -f input.gz --checkpoint state.gz
	echo two >>input.gz
	run -65 send -q "$q" -l -f input.gz --checkpoint state.gz
	queue_is record
}

@test "a short first line of a pipe is sent at once" {
	for first in '' B $'\x1f'; do
		{
			echo "$first"
			await_depth 60 1 "$q" >&2
			echo second
		} | send -q "$q" -l
		queue_is <(printf '%s\n' "$first" second)
	done
}
