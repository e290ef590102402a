# SPDX-License-Identifier: MIT
# Without a locale, as under cron, printable UTF-8 is escaped only on a terminal.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=no_locale_$BATS_TEST_NUMBER
	export LC_ALL=C
}

teardown() { end_spawned; }

@test "a sender's warning and report keep UTF-8" {
	run -67 send -e '' -K , <<<'tür ,1'
	[[ ${lines[0]} == "send: warning: the routing key 'tür ' in line 1 "* ]]
	run -67 send -r tür --report report x
	[[ $(jq -r .error report) == *"'tür'"* ]]
}

@test "the job log and the error header keep UTF-8" {
	worker --setup -q "$q" --attempts 1
	send -q "$q" --message-id büro tür
	# shellcheck disable=SC2016 # code for another shell
	run -1 worker -q "$q" --attempts 1 --until-empty --joblog log -I {} -- sh -c 'echo "$1" >&2; false' -- {}
	[[ $(tail -n 1 log) == *" -- 'tür' # büro" ]]
	[ "$(receive -q "$q.dead" -c 1 -W 60 -F '%{x-last-error}')" = tür ]
}

@test "spool status keeps UTF-8 outside a terminal" {
	mkdir -p kept/new
	touch kept/new/0 # a waiting message makes the sender spool at once
	send --spool kept -e tür -r x 1
	rm kept/new/0
	run -1 spool flush kept
	run -1 spool status kept
	[[ ${lines[1]} == *"cannot find exchange 'tür'"* ]]
	run on_terminal 'spool status kept'
	[[ $output == *"cannot find exchange 't\\303\\274r'"* ]]
}

@test "expect keeps UTF-8 outside a terminal" {
	local command='expect --none -W 60 -e amq.topic --tap --name büro -- send -e amq.topic -r k tür'
	run -1 sh -c "$command"
	[[ $output == *'not ok 1 - büro'* && $output == *'#   body: tür'* && $output != *303* ]]
	run on_terminal "$command"
	[[ $output == *'body: t\303\274r'* && $output != *ü* ]]
}

@test "tags, previews and the tutorials' lines keep UTF-8 outside a terminal" {
	[ "$(send -q "$q" --chat=always --message-id büro tür)" = " [x] Sent 'tür'" ]
	run -0 receive -q "$q" --peek -c 1 -W 60 --long
	[[ $output == *büro*tür* ]]
	await_depth 30 1 "$q"
	run -0 move --dry-run -e amq.topic --routing-key schlüssel "$q"
	[[ $output == *"with key 'schlüssel'"* ]]
	await_depth 30 1 "$q"
	run on_terminal "move --dry-run -e amq.topic --routing-key schlüssel $q"
	[[ $output == *'b\303\274ro'*'schl\303\274ssel'* ]]
	[ "$(worker -q "$q" -c 1 --tag -- echo ok)" = $'büro\tok' ]
}

@test "fleet keeps UTF-8 outside a terminal" {
	spawn w worker --fleet "$q" -q "$q.büro" true
	await 20 eval 'fleet -c 1 "$q" list >list 2>&1'
	grep -q büro list
}

@test "a glob matches UTF-8 characters" {
	send -q "$q" -H größe=1 -H other=2 Köln
	[ "$(receive -q "$q" --peek --filter 'body~K?ln')" = Köln ]
	move --discard --filter 'body!~K[äö]ln' "$q"
	queue declare "$q.to"
	move --unset 'gr??e' "$q" "$q.to"
	[ "$(receive -q "$q.to" -c 1 -F '%s %h')" = 'Köln {"other":"2"}' ]
	spawn w worker --fleet "$q" -q "$q.büro" true
	await 20 fleet -c 1 --select 'queue=*.b?ro' "$q" list
}
