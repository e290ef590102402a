# SPDX-License-Identifier: MIT
# The checkpoint of a plain file, when the part of the file that it has passed changes.
# shellcheck disable=SC2154 # variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=changes.$BATS_TEST_NUMBER
}

resume() { send -q "$q" -f file --checkpoint state "$@"; }
batch() { rpc-call -q "$q" -l -f file --checkpoint state --reject-file failed -W 60 "$@" >>results; }
overwrite_byte() { printf x | dd of=file bs=1 seek="$1" conv=notrunc 2>/dev/null; } # OFFSET
received() { receive -q "$q" --until-empty | paste -s -d ,; }

serve() {
	declare_queue "$q"
	spawn server rpc-server -q "$q" cat
}

# Sends BEFORE, which lacks its delimiter, and then what the file gains.
send_in_two_runs() { # BEFORE AFTER OPTION...
	rm -f state
	printf %b "$1" >file
	run -0 resume "${@:3}"
	printf %b "$2" >>file
	run -0 resume "${@:3}"
}

@test "the checksum is the CRC-32 of gzip, of all runs together" {
	printf 123456789 >file
	resume -l
	[ "$(json 'it["crc32"] == "cbf43926"' state)" = true ]
	seq -f %01000g 300 >>file
	resume -l
	[ "$(json 'int(it["crc32"], 16)' state)" = "$(gzip <file | tail -c 8 | od -An -N4 -tu4 --endian=little | xargs)" ]
}

# bats test_tags=core
@test "a change between the samples gives 78, also if the checkpoint began without a checksum" {
	seq 1000 >file
	resume -l
	sed -i 's/ "crc32": "[0-9a-f]*",//' state
	run -1 grep crc32 state
	echo 1001 >>file
	resume -l
	overwrite_byte 2000
	echo 1002 >>file
	run -78 resume -l
	[[ $output == *": the file's content has changed; delete the checkpoint to start over (1001 lines were done), and move any reject file aside" ]]
	[ "$(depth "$q")" = 1001 ]
}

@test "a change between the samples during a run gives 74, and the next run sends the changed line" {
	seq -f %02000g 3 >file
	queue declare --queue-type classic --max-length 1 --overflow reject-publish "$q"
	spawn sender send -q "$q" -l --window 1 --retry-time 10m -f file --checkpoint state
	await_depth 60 1 "$q"
	overwrite_byte 3000
	spawn reader receive -q "$q" # The sender stops at its next save, which can come before the last line.
	expect_status 74 sender
	grep -F 'the file was overwritten while it was being read' sender.err
	q=$q.next
	resume -l
	received | grep -q 0x0
}

@test "a refusal counts messages where they are not lines" {
	printf 'a\0' >file
	resume -0
	: >file
	run -78 resume -0
	[[ $output == *' (1 message was done), and move any reject file aside' ]]
}

# bats test_tags=slow
@test "the checksum covers an offset of 64 MiB, and is left out beyond that" {
	local skip=(-l --max-message 9 --on-error skip --reject-file /dev/null)
	echo a >file
	truncate -s $((64 * 1024 * 1024 - 1)) file
	echo >>file
	run -65 resume "${skip[@]}"
	grep crc32 state
	for line in b c; do
		echo "$line" >>file
		resume -l
		run -1 grep crc32 state
	done
	[ "$(received)" = a,b,c ]
}

@test "a resumed --multiline run skips a first line that takes several reads" {
	local skip=(-l --multiline '^[abc]' --max-message 9 --on-error skip --reject-file bad)
	echo a >file
	resume "${skip[@]}"
	printf 'b%0300000d\nc\n more\n' 0 >>file
	run -65 resume "${skip[@]}"
	[ "$(received)" = 'a,c, more' ]
	sed -n 2p file | cmp - bad
	[ "$(json 'it["lines"]' state)" = 4 ]
}

@test "the delimiter that a last record gains makes no message" {
	local before after options
	while read -r before after options; do
		# shellcheck disable=SC2086 # several words
		send_in_two_runs "$before" "$after" $options
		[ -z "$output" ]
		[ "$(received | tr -d '\r')" = a,b ]
	done <<-'END'
		a \nb\n -l
		a \r\nb\r\n -l
		a\r \nb\r\n -l
		a \r\nb\r\n -D \r\n
		a\r \nb\r\n -D \r\n
		a \0b\0 -0
		a \nb\n -l --multiline ^[ab]
		{"payload":"a"} \n{"payload":"b"}\n -J
	END
}

@test "an empty line after a delimiter stays a message" {
	send_in_two_runs 'a\n' '\nb\n' -l
	send_in_two_runs c '\n\nd' -l
	[ "$(received)" = a,,b,c,,d ]
}

@test "a last record that has grown is sent in two parts, with a warning" {
	send_in_two_runs 'a\nhal' 'f\n' -l
	[ "$output" = 'send: warning: line 2 of file has grown since it was sent, so it is sent in two parts' ]
	send_in_two_runs 'b;c' 'd;' -D ';'
	[ "$output" = 'send: warning: message 2 of file has grown since it was sent, so it is sent in two parts' ]
	[ "$(received)" = a,hal,f,b,c,d ]
}

@test "a batch whose last line gains its newline stays finished, keeps its line numbers, and refuses a change" {
	serve
	printf '%02000d\nb' 0 >file
	batch
	echo >>file
	batch --port 1
	echo c >>file
	batch
	cmp file results
	[ "$(json 'it["records"]' state)" = 3 ]
	overwrite_byte 1500
	run -78 batch
	[[ $output == *"content has changed; "*" (3 lines were done), and move the output and the reject file aside" ]]
}

@test "a checksum or a reply queue of the wrong form is damage" {
	local uuid=01234567-89ab-4def-8123-456789abcdef
	serve
	echo a >file
	batch
	sed -E 's/ "(crc32|reply_queue)": "[^"]*",//g' state >bare
	for crc in '' 1234567 123456789 0x123456 ' 1234567'; do
		sed "s/\"head\"/\"crc32\": \"$crc\", &/" bare >state
		run -78 batch
		[[ $output == *': the checkpoint is damaged: its checksum is not eight hexadecimal digits' ]]
	done
	for name in '' orders "rmq-reply-$uuid" "${uuid}0" "${uuid^^}" "${uuid//-/0}"; do
		sed "s/\"head\"/\"reply_queue\": \"$name\", &/" bare >state
		run -78 batch
		[[ $output == *': the checkpoint is damaged: its reply queue is not a UUID' ]]
	done
	sed "s/\"head\"/\"reply_queue\": \"$uuid\", &/" bare >state
	batch
}
