#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What shells complete: options and their values, commands of queue and exchange, and the command that a worker runs.
# shellcheck disable=SC2016 # code for other shells
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup() {
	scripts=$(cd "${RMQ_BIN:-$tests/../build/dev/bin}/../completions" && pwd)
	cd "$BATS_TEST_TMPDIR" || return
	touch zebra.txt
}

in_bash() { # LINE: what may stand for its last word, one a line
	bash --norc -c '. "$1/rmq-tools"
		compopt() { :; }
		read -ra COMP_WORDS <<<"${2//=/ = }"
		[[ $2 != *\  ]] || COMP_WORDS+=("")
		COMP_CWORD=$((${#COMP_WORDS[@]} - 1)) COMP_LINE=$2 COMP_POINT=${#2}
		_rmq_tools "${COMP_WORDS[0]}"
		printf "%s\n" "${COMPREPLY[@]}"' bash "$scripts" "$1" | sort -u
}

in_fish() { # LINE
	HOME=$PWD XDG_CONFIG_HOME=$PWD/.config fish --no-config -c 'source $argv[1]/rmq-tools.fish; complete -C $argv[2]' "$scripts" "$1" | cut -f 1
}

completes() { # SHELL
	run -0 "in_$1" 'queue st'
	[ "$output" = stat ]
	run -0 "in_$1" 'queue stat --js'
	[ "$output" = --json ]
	run -0 "in_$1" 'queue stat --print=co'
	[[ $output == *consumers ]]
	run -0 "in_$1" 'queue stat --queue-t'
	[ -z "$output" ]
	run -0 "in_$1" 'exchange unb'
	[ "$output" = unbind ]
	run -0 "in_$1" 'receive -q orders --js'
	[ "$output" = --json ]
	run -0 "in_$1" 'emit_log_topic --chec'
	[ "$output" = --checkpoint= ]
	run -0 "in_$1" 'worker -q tasks -- mkfif'
	[ "$output" = mkfifo ]
	run -0 "in_$1" 'send --file=zeb'
	[[ $output == *zebra.txt ]]
	run -0 "in_$1" 'rmq fle'
	[ "$output" = fleet ]
	run -0 "in_$1" 'rmq help fle'
	[ "$output" = fleet ]
	run -0 "in_$1" 'rmq queue pur'
	[ "$output" = purge ]
	run -0 "in_$1" 'rmq queue stat --js'
	[ "$output" = --json ]
	run -0 "in_$1" 'rmq emit_log_topic --chec'
	[ "$output" = --checkpoint= ]
	run -0 "in_$1" 'rmq worker -q tasks -- mkfif'
	[ "$output" = mkfifo ]
	for row in 'rmq --context prod que|queue' 'rmq --context prod --vho|--vhost=' 'rmq --context=prod queue pur|purge' \
		'rmq --context worker -v queue --vhost x stat --js|--json' 'queue --context prod count --js|--json' \
		'rmq --context prod worker -- mkfif|mkfifo' 'rmq publish send --chec|--checkpoint=' \
		'emit_log_topic --key|--key-delimiter='; do
		run -0 "in_$1" "${row%|*}"
		[ "$output" = "${row#*|}" ]
	done
}

@test "bash" {
	completes bash
	run -0 in_bash 'emit-log --type=f'
	[ "$output" = fanout ]
	run -0 in_bash 'queue '
	[[ $output == *purge* && $output != *--* ]]
}

@test "fish" {
	command -v fish >/dev/null || skip "no fish"
	completes fish
}

# On a terminal of its own, for only there zsh completes.
@test "zsh" {
	command -v zsh >/dev/null || skip "no zsh"
	cat >drive <<-'EOS'
		zmodload zsh/zpty
		zpty shell "TERM=dumb zsh -f"
		zpty -w shell "fpath=($1 \$fpath); autoload -U compinit; compinit -u -D; PS1=; echo rea''dy"
		zpty -r shell seen '*ready*'
		zpty -w -n shell $2$'\t'
		zpty -r shell seen "*$3*"
	EOS
	while read -r typed wanted; do
		timeout 60 zsh -f drive "$scripts" "${typed//_/ }" "$wanted"
	done <<-EOS
		queue_st stat
		queue_stat_--js --json
		worker_-q_tasks_--_mkfif mkfifo
		send_--chec --checkpoint=
		send_--file=zeb zebra.txt
		rmq_fle fleet
		rmq_--context_prod_--vho --vhost=
		rmq_--context_prod_queue_pur purge
		rmq_--context_worker_queue_stat_--js --json
		rmq_help_fle fleet
		rmq_help_reci recipes
		rmq_queue_pur purge
		rmq_queue_stat_--js --json
		rmq_emit-log-topic_--chec --checkpoint=
		rmq_worker_-q_tasks_--_mkfif mkfifo
	EOS
}

@test "what shells ask: a worker's command, and none elsewhere" {
	[ "$(worker --help=complete | head -n 1 | tr '\t' ' ')" = "-- a command of the system follows" ]
	! send --help=complete | grep -q -- $'^--\t' || false
}
