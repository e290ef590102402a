#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# rmq: the list of programs, executing one, and its manual page.
# shellcheck disable=SC2154,SC2016 # variables of broker.bash; code for other shells

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	bin=$(dirname "$(command -v rmq)")
	prefix=$(basename "$(realpath "$bin/send")")
	prefix=${prefix%send}
}

install_copy() {
	mkdir -p 'my tools'/{bin,share/man/man{1,7}}
	cp "$bin/rmq" "$bin/${prefix}send" 'my tools/bin'
	ln -s 'my tools/bin/rmq' link
}

@test "rmq lists the programs by task" {
	rmq >list
	diff - <(sed -n 2,17p list) <<-'END'
		RabbitMQ from the shell

		Messages    send          put messages into a queue
		            receive       print the messages of a queue
		Logs        emit-log      publish log lines to an exchange
		            receive-logs  print what is published to an exchange
		Jobs        work-publish  put tasks into a durable queue
		            worker        run a command for each message
		            rpc-call      send a request and print the reply
		            fleet         list, pause and drain running workers
		Operations  queue         list, declare, inspect and delete queues
		            exchange      list, declare, bind and delete exchanges
		            move          move, retry or discard messages
		            spool         send messages saved during an outage
		Testing     expect        test which messages a command publishes
		            sandbox       run a command in a temporary virtual host
	END
	grep -q 'PROGRAM \[argument' list
	rmq --help | diff list -
	run -0 rmq --help=complete
	[[ ${output//$'\t'/ } == 'help open a manual page'*'new-task alias of work-publish'* ]]
}

@test "rmq help lists, completes and opens every page of docs/ by its file's name" {
	diff - <(rmq help | sed -n '/^Help topics/,/^$/p' | grep .) <<-'END'
		Help topics tutorial      the six RabbitMQ tutorials
		            recipes       backlogs, dead letters, backups, logs, CI
		            guarantees    how messages can be lost or repeated
		            conventions   values, output formats, exit statuses
		            configuration URLs, passwords, TLS, permissions
		            filters       selecting and transforming messages
		            formats       JSON envelopes, headers, stored files
		            follow        shipping a log file
		            workers       retries, order, batches
		            resident      long-lived job handlers
		            deployment    workers under systemd and Kubernetes
		            install       packages and source builds
		            upgrading     changes since earlier releases
		            amqp-tools    translating amqp-publish and amqp-consume
		            performance   measured speed and memory
		            design        reasons for design decisions
	END
	mkdir fake
	printf '#!/bin/sh\necho "$1"\n' >fake/man
	chmod +x fake/man
	for file in "$tests"/../docs/*.md; do
		topic=$(basename "$file" .md)
		rmq help | grep -q "^.\{12\}$topic "
		rmq help --help=complete | grep -q "^$topic"$'\t'
		grep -q "Generated from docs/$topic.md" "$(PATH=$PWD/fake:$PATH rmq help "$topic")"
	done
	[[ $(PATH=$PWD/fake:$PATH rmq help cookbook) == */rmq-tools-cookbook.7 ]]
	run -64 rmq help recipies
	[[ $output == *'did you mean recipes?'* ]]
}

@test "other tools' commands get a hint" {
	for row in "publish:'rmq send'" "get:'rmq receive -c 1'" "peek:'rmq receive --peek'" "purge:'rmq queue purge'" \
		"consume:'rmq receive' to print messages, or 'rmq worker' to run a command for each" \
		"ls:'rmq queue list' or 'rmq exchange list'"; do
		run -64 rmq "${row%%:*}"
		[ "$output" = "rmq: there is no program '${row%%:*}'; use ${row#*:} (see rmq --help)" ]
	done
}

@test "an option group has its own heading" {
	under() { receive --help=all | sed -n "/^$1:/,/^\$/p" | grep -oE '^ +(-., )?--[a-z-]+' | sed 's/.*--//' | xargs; }
	[ "$(under 'Quorum queues')" = delivery-limit ]
	[[ $(under Peeking) == 'peek count-by'* && $(under Streams) == offset* ]]
	receive --help | grep -q -e --filter
}

@test "every program and alias of the build runs through rmq" {
	for program in "$bin"/*; do
		name=${program##*/}
		[ "$name" != amqp-sandbox ] || name=sandbox
		[ "$name" = rmq ] || [ "$(rmq "${name#"$prefix"}" --version)" = "$("$program" --version)" ]
	done
}

@test "arguments, input, an alias's options and the status pass through" {
	rmq queue declare passed
	rmq queue bind passed amq.topic 'kern.*'
	rmq emit_log_topic -e amq.topic kern.critical 'two  blanks'
	echo piped | rmq send -q passed -l
	run -0 rmq receive -q passed --until -F '%r:%s\n'
	[ "$output" = $'kern.critical:two  blanks\npassed:piped' ]
	run -67 rmq queue purge missing
	[[ $output == 'rmq queue purge: '* ]]
	run -0 rmq send --help
	[[ $output == 'usage: rmq send '*'rmq help send'* ]]
}

@test "the program keeps the process ID" {
	send -q pid x
	spawn worker rmq worker -q pid -c 1 -- sh -c 'echo $PPID'
	expect_status 0 worker
	[ "$(cat worker.out)" = "$worker_pid" ]
}

@test "an unknown name is a usage error" {
	run -64 rmq recieve -q orders
	[ "$output" = "rmq: there is no program 'recieve', did you mean receive? (see rmq --help)" ]
	run -64 rmq ../bin/send
	[[ $output == "rmq: there is no program '../bin/send' "* ]]
	run -64 rmq -q orders send
	[[ $output == 'rmq: the name of a program goes first, before all options'* ]]
	run -64 rmq help sned
	[[ $output == "rmq: there is no manual page 'sned', did you mean send?"* ]]
	run -64 rmq help --
	[[ $output == 'rmq: needs the name of a program'* ]]
}

@test "a moved installation uses its own programs, never those in PATH" {
	install_copy
	run -0 ./link send --version
	run -127 ./link worker --version
	[[ $output == "rmq: cannot run "*"/my tools/bin/${prefix}worker: No such file"* ]]
	chmod a-x "my tools/bin/${prefix}send"
	run -126 ./link send --version
}

@test "rmq help opens pages in the build folder and in an installation" {
	man -w "$bin/../man/rmq.1" | grep -q 'rmq\.1' || skip "no man, or no pages"
	run -0 rmq help emit_log_topic
	[[ $output == *'EMIT-LOG(1)'* ]]
	install_copy
	gzip <"$bin/../man/${prefix}send.1" >"my tools/share/man/man1/${prefix}send.1.gz"
	cp "$bin/../man/rmq-tools-tutorial.7" 'my tools/share/man/man7'
	run -0 ./link help send
	[[ $output == *'SEND(1)'* ]]
	run -0 ./link help tutorial
	[[ $output == RMQ-TOOLS-TUTORIA* ]]
}

@test "rmq help prints the options where the page or man is missing" {
	install_copy
	rmq send --help=all >options
	./link help send | diff options -
	touch 'my tools/share/man'/{"man1/${prefix}send.1",man7/rmq-tools.7}
	env PATH="$PWD" ./link help send | diff options -
	run -127 env PATH="$PWD" ./link help rmq-tools
	[[ $output == *': cannot run man: '* ]]
}
