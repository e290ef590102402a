# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# --read-only refuses every command that is meant to change something, and lets the others look.
# shellcheck disable=SC2154 # variables of run and of the helpers

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export q=q$BATS_TEST_NUMBER x=x$BATS_TEST_NUMBER
	go_ahead='; to go ahead, put --read-only=no before the other words'
	refusal='refused, because read-only is set and this command can change something; '
	refusal+="to look, use receive --peek, move --dry-run or queue info$go_ahead"
}

teardown() { end_spawned; }

# A row is the exit status under --read-only, and the command.  No queue or exchange is named "typo".
table() {
	cat <<-END
		77 send -q $q new
		77 send -q typo --spool unsent new
		77 work-publish -q typo new
		77 new-task -q $q new
		77 emit-log -e typo new
		77 emit-log-direct -e $x bound new
		77 emit-log-topic -e $x bound new
		77 emit-log-headers -e typo a=b -- new
		77 rpc-call -W 1 -q $q new
		77 rpc-client -W 1 -q $q new
		77 receive -q $q -c 1 -o taken
		77 receive -q typo --peek -d
		77 receive -q typo --peek --declare=strict
		0 receive -q $q --peek
		0 receive -q $q --peek --until-done --declare=passive
		0 receive -q $q --peek --declare=none
		67 receive -q typo --peek
		67 receive -q typo --peek --queue-type=quorum
		67 receive -q typo --peek -x
		0 receive -e $x -r a --idle-timeout 1ms
		67 receive -e typo
		0 receive-logs -e $x --until-empty
		0 receive-logs -e $x --until-empty --declare=passive
		0 receive-logs -e $x --until-empty --declare=none
		77 receive-logs -e $x --until-empty -q $q a
		67 receive-logs -e typo --until-empty
		67 receive-logs -e typo --until-empty a
		67 receive-logs --until-empty
		0 receive-logs-direct -e amq.direct --until-empty a
		0 receive-logs-topic -e $x --until-empty a
		67 receive-logs-topic -e typo --until-empty a
		77 receive-logs-headers -e amq.headers --until-empty -q typo a=b
		77 worker -q $q -c 1 touch ran
		77 worker -q typo --setup
		77 rpc-serve -q $q -c 1 touch ran
		77 rpc-server -q $q -c 1 touch ran
		77 expect -q $q -W 1 touch ran
		77 sandbox touch ran
		77 move $q $q.other
		77 move --discard=taken $q
		0 move --dry-run $q $q.other
		0 move --dry-run --discard=taken $q
		77 queue declare typo
		77 queue bind $q $x unbound
		77 queue unbind $q $x bound
		77 queue delete $q
		77 queue purge $q
		0 queue list
		0 queue stat $q
		0 queue info $q
		0 queue check -W 60 $q
		0 queue wait --ready $q
		77 exchange declare typo fanout
		77 exchange bind amq.fanout $x unbound
		77 exchange unbind $x amq.fanout
		77 exchange delete $x
		0 exchange list
		0 exchange route $x bound
		0 exchange stat $x
		67 fleet typo
		67 fleet typo list
		77 fleet typo pause
		77 fleet typo resume
		77 fleet typo drain
		77 spool flush kept
		77 spool retry kept
		77 spool drop kept $(ls kept/new)
		0 spool status kept
		0 ping
		0 help formats
		0 unpack --help
	END
}

# Prints a pattern for each program, alias and subcommand.
catalog() {
	local program
	for program in $(rmq --help=complete | cut -f 1 | grep '^[a-z]'); do
		echo "$program"
		[ "$program" = help ] || rmq "$program" --help=complete | cut -f 1 | sed -n "s/^[a-z]/$program &/p"
	done
	fleet --help | sed -n '1s/.*\[\(.*\)\]$/\1/p' | grep -oE '[a-z]+' | sed 's/^/fleet [^ ]* /'
}

topology() {
	local kind
	for kind in queues exchanges bindings; do "$broker" ctl "list_$kind" -p "$VHOST" | cut -f 1,3,5 | sort; done
}

has_topology() { [ "$(topology)" = "$1" ]; } # TEXT

configure() { # LINE...
	export XDG_CONFIG_HOME=$PWD
	mkdir -p rmq-tools
	(umask 077 && printf '%s\n' "$@" >rmq-tools/config)
}

@test "every program and subcommand is refused or only looks, and the broker stays as it was" {
	local expected words pattern before files
	need_control ctl management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL
	declare_queue "$q"
	declare_queue "$q.other"
	peer exchange "$x" topic
	peer bind "$q" "$x" bound
	exchange bind "$x" amq.fanout
	publish_pika '' "$q" 1
	publish_pika '' "$q" 2
	send --port 1 --connect-timeout 1ms --spool kept -q "$q" saved
	table >rows
	catalog >patterns
	grep -qx 'queue purge' patterns
	grep -q '^fleet .* drain$' patterns
	while read -r pattern; do
		grep -qE "^[0-9]+ $pattern( |\$)" rows || { echo "the table lacks: $pattern"; return 1; }
	done <patterns
	before=$(topology) files=$(find . | sort)

	while read -r expected words; do
		# shellcheck disable=SC2086 # several words
		run rmq --read-only $words </dev/null
		echo "$words: $status: ${output:0:300}"
		[ "$status" -eq "$expected" ]
		[[ $status -ne 77 || $output == *': refused, because read-only is set'*"$go_ahead" ]]
	done <rows

	[ "$(find . | sort)" = "$files" ]
	await 60 has_topology "$before"
	run ! depth typo
	run ! publish_pika typo '' 0
	publish_pika "$x" unbound 0 || true
	publish_pika amq.fanout bound 3
	await_depth 60 3 "$q"
	[ "$(get_pika "$q" 3 | xargs)" = '1 2 3' ]
	[ "$(depth "$q.other")" -eq 0 ]
}

# bats test_tags=core
@test "a read-only context refuses a receiver, and the command line overrides it" {
	configure 'read-only = yes' '[look]' "url = $AMQP_URL" '[work]' "url = $AMQP_URL" 'read-only = no'
	fill "$q" 3
	run -77 receive --context look -q "$q" -c 1
	[ "$output" = "receive: $refusal" ]
	run -0 receive --context look -q "$q" --peek
	[ "$output" = $'1\n2\n3' ]
	run -77 receive --context look -q "$q" --peek -d
	[[ $output == *'a declaration can create a queue or exchange; to look, omit --declare and -d;'* ]]
	[ "$(rmq --read-only --read-only=no receive --context look -q "$q" -c 1)" = 1 ]
	[ "$(receive --context work -q "$q" -c 1)" = 2 ]
	AMQP_CONTEXT=look run -78 receive -q "$q" -c 1 # AMQP_URL is set too
	[ "$(depth "$q")" -eq 1 ]
	run -64 receive --read-only=maybe
	[[ $output == *'--read-only=maybe: must be no or yes'* ]]
}

@test "a yes-or-no value has the usual synonyms, in any case" {
	declare_queue "$q"
	for word in yes True ON 1; do
		configure '[look]' "url = $AMQP_URL" "read-only = $word"
		run -77 send --context look -q "$q" "$word"
		run -67 send -e amq.direct --require-route="$word" x
	done
	for word in NO false Off 0; do
		configure read-only '[work]' "url = $AMQP_URL" "read-only = $word"
		send --context work -q "$q" -H "flag:bool=$word" "$word"
		send -e amq.direct --require-route="$word" x
	done
	[ "$(receive -q "$q" --until-empty -F '%s=%{flag} ')" = 'NO=false false=false Off=false 0=false ' ]
	run -64 send --sasl=1 x
}

@test "a refused command starts no command and leaves a spool alone, but writes its report" {
	configure '[look]' "url = $AMQP_URL" read-only 'password-command = touch ran'
	run -77 send --context look --spool kept --report report -q "$q" new
	[ "$(reported status confirmed)" = '77 0' ]
	[ "$(reported error)" = "$refusal" ]
	[ ! -e kept ]
	mkdir empty
	run -77 spool flush --context look empty
	[ -z "$(ls -A empty)" ]
	[ ! -e ran ]

	send --port 1 --connect-timeout 1ms --spool kept -q "$q" saved
	run -0 spool retry --context look kept
	run -0 spool drop --context look kept "$(ls kept/new)"
}

@test "a listener is refused before it can take messages from an alternate exchange" {
	local words
	exchange declare "$x.lost" fanout
	exchange declare --alternate-exchange "$x.lost" "$x.1" topic
	exchange declare --alternate-exchange "$x.lost" --transient --auto-delete --internal "$x.2" fanout
	for words in "receive -e $x.1 -r a" "receive-logs-topic -e $x.1 a" "receive-logs -e $x.2" \
		"receive-logs -e $x.2 --declare=passive" "receive-logs -e $x.2 --declare=none"; do
		# shellcheck disable=SC2086 # several words
		run -77 rmq --read-only $words --idle-timeout 1ms
		[[ $output == *"exchange '$x."?"' has an alternate exchange"*"use receive --peek on a queue$go_ahead" ]]
	done
	exchange stat "$x.2" # the end of a binding would have deleted it
}

# bats test_tags=oldbroker
@test "a listener is refused on an exchange that gives each message to one queue" {
	exchange declare "$x" x-consistent-hash || skip 'the broker lacks the plugin'
	run -77 receive-logs --read-only --until-empty -e "$x" 1
	[[ $output == *"exchange '$x' (x-consistent-hash) gives each message to one queue"* ]]
}

@test "a listener on an ordinary exchange gets its messages, and still notices a wrong type" {
	exchange declare "$x" direct
	spawn listener receive-logs --read-only -e "$x" -c 1 a
	await 60 send -e "$x" -r a hello
	expect_status 0 listener
	[ "$(<listener.out)" = a:hello ]
	[ ! -s listener.err ]
	run -78 receive-logs-topic --read-only --until-empty -e "$x" 'a.*'
	[ "$output" = "receive-logs-topic: '$x' is a direct exchange, not a topic one; add --type=direct" ]
}

@test "behind an alias, what does not connect works as without the option" {
	local words expected
	for words in '' --help --version '-h contexts' help 'help formats' 'queue --help' unpack sned '-q x send'; do
		# shellcheck disable=SC2086 # several words
		run rmq $words
		expected="$status $output"
		# shellcheck disable=SC2086 # several words
		run rmq --read-only $words
		[ "$status $output" = "$expected" ]
	done
	mkdir -p prefix/bin
	cp "$(command -v rmq)" prefix/bin
	prefix/bin/rmq --read-only unpack prefix
	[ -L prefix/bin/send ]
}

@test "names are completed in a read-only context" {
	need_control management
	configure '[look]' "url = $AMQP_URL" "management-url = $("$broker" management-url)" read-only
	declare_queue "$q.full"
	completes() { rmq __complete "$q." rmq --context look queue purge | grep -qx "$q.full"; }
	await 60 completes
}

@test "among a command's words, the option is warned of only on a terminal" {
	declare_queue "$q"
	run -64 send -q "$q" docker run --read-only
	for _ in 1 2; do send -q "$q" -- docker run --read-only; done
	run -0 worker -q "$q" -c 1 echo --read-only
	[ "$output" = --read-only ]
	run -0 on_terminal "worker -q $q -c 1 echo --read-only"
	[[ $output == *"warning: '--read-only' is given to the command"* ]]
	send -q "$q" --message-id --read-only new
	receive -q "$q" --until-empty -F '%i\n' | grep -x -e --read-only
}

@test "without the configure permission, a receiver says that a mistyped queue may be missing" {
	need_control ctl
	add_guest rmq-test-read-only
	run -77 receive -u "$guest_url" -q typo -W 60
	[[ $output == *"'typo'"*'; the queue may be missing, and the user lacks the configure permission to create it' ]]
	fill "$q" 1
	[ "$(receive -u "$guest_url" -q "$q" -c 1)" = 1 ]
	delete_guest rmq-test-read-only
}

@test "a user who may not configure the exchange can still listen to it" {
	need_control ctl
	exchange declare "$x" topic
	add_guest rmq-test-read-only-listener '^amq[.]gen' '^amq[.]gen' '.*'
	run -0 receive-logs-topic --read-only -u "$guest_url" -e "$x" --until-empty a
	[ -z "$output" ]
	delete_guest rmq-test-read-only-listener
}
