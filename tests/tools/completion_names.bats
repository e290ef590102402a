# SPDX-License-Identifier: MIT
# Tab completes queue, exchange and context names on a terminal. RMQ_OLD_BASH may name a bash 3.2.
# shellcheck disable=SC2016 # code for other shells
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	need_control management
	cd "$BATS_TEST_TMPDIR" || return
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL LC_ALL=C.UTF-8 no_proxy='*' XDG_CONFIG_HOME=$PWD
}

configure() {
	mkdir rmq-tools
	printf '%s\n' '[staging]' "url = $AMQP_URL" "management-url = $AMQP_MANAGEMENT_URL" >rmq-tools/config
	chmod 600 rmq-tools/config
	scripts=$(cd "${RMQ_BIN:-$tests/../build/dev/bin}/../completions" && pwd)
}

# The line is completed, and then given to printf, which shows the words that a program would get.
becomes() { # KEYS LAST-WORD
	HOME=$PWD /usr/bin/python3 "$tests/helpers/keys.py" "$shell" "$prepare" \
		"$1"$'\t\001'"printf '%s\\n' "$'\005 >words'
	[ "$(tail -n 1 words)" = "$2" ]
}

# Completion gives up after a second, which a busy machine can exceed, so each result is awaited.
completes() { # SHELL PREPARATION
	local shell=$1 prepare=$2 odd='odd $(touch ran) `touch ran`;"it'\''s" *'
	for name in orders app:mail@eu 'two words' "$odd" $'orders\e[2J'; do declare_queue "$name"; done
	touch ordinary.txt
	await 20 becomes 'rmq queue info ord' orders
	await 20 becomes 'send --queue=ord' --queue=orders
	await 20 becomes 'rmq queue bind -W 5 orders amq.fan' amq.fanout
	await 20 becomes 'rmq --context sta' staging
	await 20 becomes "move -u $AMQP_URL --management-url $AMQP_MANAGEMENT_URL app:m" app:mail@eu
	await 20 becomes 'receive -q app:mail@' app:mail@eu
	await 20 becomes 'worker -q two\ w' 'two words'
	await 20 becomes "worker -q 'two w" 'two words'
	await 20 becomes 'receive -q od' "$odd"
	[ ! -e ran ]
	becomes 'send --file=ord' --file=ordinary.txt
	becomes 'emit-log --type=fa' --type=fanout
	becomes 'rmq queue inf' info
	becomes 'worker -q orders -- mkfif' mkfifo
}

@test "bash" {
	configure
	completes 'bash --norc' ". $scripts/rmq-tools; PS1=REA''DY\\>"
}

@test "bash 3.2" {
	[ -n "${RMQ_OLD_BASH-}" ] || skip "RMQ_OLD_BASH is not set"
	configure
	completes "$RMQ_OLD_BASH --norc" ". $scripts/rmq-tools; PS1=REA''DY\\>"
}

@test "zsh" {
	command -v zsh >/dev/null || skip "no zsh"
	configure
	completes 'zsh -f' "fpath=($scripts \$fpath); autoload -U compinit; compinit -u; bindkey -e; PS1=REA''DY\\>"
}

@test "fish" {
	command -v fish >/dev/null || skip "no fish"
	configure
	completes 'fish --no-config' "source $scripts/rmq-tools.fish; fish_default_key_bindings; function fish_prompt; echo REA''DY\\>; end"
}

@test "the line's connection options count, nothing prompts, and a silent API is given up" {
	configure
	spawn mock /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await 30 test -s mock.out
	api=http://127.0.0.1:$(cat mock.out)
	await 20 sh -c "rmq __complete '' send --management-url $api -q | grep -x q"
	run on_terminal "rmq __complete '' send --ask-password -q; rmq __complete '' send --password-command 'touch ran' -q"
	[[ $output == $'names\nnames' && ! -e ran ]]
	kill -STOP "$mock_pid"
	run -69 rmq __complete '' send --management-url "$api" -q
	[ "$output" = names ]
}
