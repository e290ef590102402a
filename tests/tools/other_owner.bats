# SPDX-License-Identifier: MIT
# Root uses the spool, checkpoint or --once file of another user, who must be able to go on with it afterwards.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	[ "$(id -u)" -eq 0 ] || skip "needs root, to be another user too"
	cd "$BATS_TEST_TMPDIR" || return
	q=owner$BATS_TEST_NUMBER
	mkdir -m 700 theirs
	chown "$other" theirs || skip "cannot give a file to another user"
}

other=65534:65533
offline=(-u amqp://127.0.0.1:1 --connect-timeout 1ms)

# Prints the distinct owners of these files, and of all that they contain.
owners() { find "$@" -printf '%U:%G\n' | sort -u; } # FILE...

# The program is copied, because its own directory may be closed to that user. LeakSanitizer fails after setuid().
as_other() { # PROGRAM [ARG...]
	chmod 755 .
	cp "$(command -v "$1")" .
	ASAN_OPTIONS=detect_leaks=0 HOME=/nonexistent XDG_CONFIG_HOME='' \
		setpriv --reuid "${other%:*}" --regid "${other#*:}" --clear-groups "./$1" "${@:2}"
}

@test "the owner of a spool can flush what root has saved there" {
	send "${offline[@]}" --spool theirs -q "$q" one
	send --spool theirs -q "$q" two
	[ "$(owners theirs)" = "$other" ]
	[ "$(stat -c %a theirs/* theirs/new/* | xargs)" = '700 700 700 600 600' ]
	run -0 as_other spool flush theirs
	[ -z "$output" ]
	[ "$(receive -q "$q" --until-empty | xargs)" = 'one two' ]
}

@test "root's spool status and spool flush leave nothing of root's in another user's spool" {
	run -0 spool status theirs
	[ "$(owners theirs)" = "$other" ]
	send "${offline[@]}" --spool theirs -e amq.direct -r "$q" unroutable
	echo damaged >theirs/new/0
	chown "$other" theirs/new/0
	run -1 spool flush theirs
	[ "$(find theirs -name '*.why' | wc -l)" = 2 ]
	[ "$(owners theirs)" = "$other" ]
}

@test "a spool that root creates is root's, also in another user's directory" {
	send "${offline[@]}" --spool theirs/spool -q "$q" one
	[ "$(owners theirs/spool)" = "0:$(id -g)" ]
}

@test "behind a link, a spool's file gets the owner of the directory that really holds it" {
	mkdir ours
	ln -s ../ours theirs/new
	ln -s theirs link
	chown -h "$other" theirs/new
	send "${offline[@]}" --spool link -q "$q" one
	[ "$(find ours -type f | wc -l)" = 1 ]
	[ "$(owners ours)" = "0:$(id -g)" ]
	[ "$(owners theirs)" = "$other" ]
}

@test "a link in place of a .why file is replaced, and not followed" {
	spool status theirs
	echo damaged >theirs/new/0
	echo precious >ours
	ln -s ../../ours theirs/bad/0.why
	run -1 spool flush theirs
	[ "$(cat ours)" = precious ]
	[ "$(owners theirs/bad/0.why)" = "$other" ]
}

@test "an entry has its owner before it is synced and named" {
	strace -qq -o /dev/null true 2>/dev/null || skip "strace cannot trace here"
	spool status theirs
	ASAN_OPTIONS=detect_leaks=0 strace -qq -o calls -e 'trace=/^(fchown|fsync|rename)' \
		send "${offline[@]}" --spool theirs -q "$q" one
	[ "$(grep -Eo '^(fchown|fsync|rename)' calls | xargs)" = 'fchown fsync rename fsync' ]
}

@test "a root that may not change owners still saves the message, and chown -R then repairs the spool" {
	setpriv --bounding-set -chown true || skip "cannot drop a capability"
	run -0 setpriv --bounding-set -chown send "${offline[@]}" --spool theirs -q "$q" one
	[ "${#lines[@]}" -eq 1 ]
	[ "$(owners theirs/new)" = "0:$(id -g)" ]
	run -66 as_other spool flush theirs
	chown -R "$other" theirs
	run -0 as_other spool flush theirs
	[ "$(receive -q "$q" --until-empty)" = one ]
}

# Each of these rewrites theirs/state. A --once file is rewritten if it is empty.
sender() { echo line >>log && send -q "$q" -l -f log --checkpoint theirs/state; }
follower() { echo line >>log && send -q "$q" -l -f log --checkpoint theirs/state --follow=once; }
stream_reader() {
	send -q "$q.stream" --queue-type stream line
	receive -q "$q.stream" --offset first -c 1 --checkpoint theirs/state
}
once() {
	(umask 077 && : >theirs/state)
	send -q "$q.once" --message-id 1 job
	worker -q "$q.once" -c 1 --once theirs/state true
}

@test "a checkpoint or --once file that root rewrites keeps its owner, whoever owns the directory" {
	local owner
	for command in sender follower stream_reader once; do
		rm -f theirs/state
		"$command"
		for owner in "0:$(id -g)" 65532:65531; do
			[ "$(owners theirs/state)" = "0:$(id -g)" ]
			chown "$owner" theirs/state
			ln -f theirs/state before
			"$command"
			[ ! theirs/state -ef before ]
			[ "$(stat -c '%u:%g %a' theirs/state)" = "$owner 600" ]
		done
	done
}
