#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# A sender's --reject-file that is rotated or removed while the sender runs.
# shellcheck disable=SC2016,SC2154 # code for other shells; variables of run and spawn

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd -P "$BATS_TEST_TMPDIR" || return
	mkdir files
	mkfifo input
	unroutable=(send -l -e amq.direct -r nowhere --on-error skip --reject-file files/bad)
}

teardown() { end_spawned; }

# Starts a command that reads descriptor 7, and waits until it has rejected the line "one".
start() { # COMMAND...
	spawn s bash -c 'exec "$@" <input' - "$@"
	exec 7>input
	reject one
}

reject() { echo "$1" >&7 && await_log "^$1\$" "${2:-files/bad}"; } # LINE [FILE]

finish() { # STATUS
	exec 7>&-
	expect_status "$1" s
}

@test "a reject file that is removed or renamed is created again, for its owner only" {
	umask 022
	start "${unroutable[@]}"
	rm files/bad
	reject two
	[ "$(stat -c %a files/bad)" = 600 ]
	chmod 644 files/bad
	mv files/bad old
	reject three
	finish 67
	[ "$(stat -c %a files/bad)" = 600 ]
	[ "$(<old) $(<files/bad)" = 'two three' ]
}

@test "a file that takes over the name is appended to, after its last line is ended" {
	start "${unroutable[@]}"
	printf cut >new
	mv new files/bad
	reject two
	[ "$(xargs <files/bad)" = 'cut two' ]
}

@test "a record that is written in pieces stays in one file" {
	start "${unroutable[@]}" --max-message 10
	printf '%050d' 0 >&7
	await_log 000 files/bad
	mv files/bad old
	echo end >&7
	reject two
	cmp old <(printf 'one\n%050dend\n' 0)
	[ "$(<files/bad)" = two ]
}

@test "a deleted reject file that cannot be created is 74, and the checkpoint stays before the record" {
	echo one >log
	spawn s "${unroutable[@]}" -f log --follow --checkpoint state
	await_log one files/bad
	rm -r files
	echo two >>log
	expect_status 74 s
	grep -x "send: cannot write reject file 'files/bad': No such file or directory" s.err
	mkdir files
	run -67 "${unroutable[@]}" -f log --follow=once --checkpoint state
	[ "$(<files/bad)" = two ]
}

@test "a renamed reject file stays in use while its name cannot be opened, with one warning" {
	start "${unroutable[@]}"
	mv files/bad old
	mkdir files/bad
	reject two old
	reject three old
	rmdir files/bad
	reject four
	finish 67
	[ "$(grep -c "warning: cannot open reject file 'files/bad' again: Is a directory; its records go to the previous file" s.err)" = 1 ]
}

@test "a reject file stays in its directory when a deployment changes a symbolic link, and the reason is named" {
	mkdir next
	mv files first
	ln -s first files
	start "${unroutable[@]}"
	ln -sfn next files
	reject two first/bad
	grep "cannot open reject file 'files/bad' again: its name now leads through another symbolic link" s.err
	rm -r first
	echo three >&7
	finish 74
	grep "cannot write reject file 'files/bad': its name now leads through another symbolic link" s.err
}

# bats test_tags=core
@test "the old reject file is synced before the new one is used" {
	strace -qq -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
	start env ASAN_OPTIONS=detect_leaks=0 strace -qq -y -o calls -e trace=prctl,fsync,write -e inject=prctl:retval=0 \
		"${unroutable[@]}"
	mv files/bad files/old
	reject two
	finish 67
	[ "$(sed -nE 's|^([a-z]+)\([0-9]+<[^>]*/(files[^>]*)>.*|\1 \2,|p' calls | xargs)" = \
		'fsync files, write files/bad, fsync files/old, fsync files, write files/bad, fsync files/bad,' ]
}

@test "a reject file that is a pipe waits for its reader" {
	printf '%0200000d\n' 1 >log
	"${unroutable[@]}" -f log --reject-file /dev/stdout | { sleep 0.3 && cmp - log; }
}

@test "a reject file on a descriptor has no hole after a truncation" {
	start "${unroutable[@]}" --reject-file /dev/fd/8 8>files/bad
	: >files/bad
	reject two
	cmp files/bad <<<two
}

@test "--keep-trying warns of the first skipped record while it runs" {
	start emit_log_topic -l -e amq.topic --prio-prefix --keep-trying --require-route --on-error skip --reject-file files/bad
	reject two
	[ "$(grep -c "warning: cannot deliver to .*; unroutable messages go to 'files/bad'" s.err)" = 1 ]
}
