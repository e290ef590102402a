# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# The examples of README.md and of the manual work as they are written.
#
# README.md and the pages that are not about one program tell what terminals show: session.py sees to these.
# Elsewhere an example is a command line in an sh block of docs/reference/. Each runs in a directory with the files
# that examples speak of, on a broker with their queues and listeners. It must exit 0 and be silent on standard error.
# What receives must print something, what emits must be heard, what serves must answer. What does not end by itself is
# ended as a person would do it.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

root=$(cd "$(dirname "$BATS_TEST_FILENAME")/../.." && pwd)

setup_file() {
	new_vhost
	export BROKER_URL=$AMQP_URL
	if "$broker" can management; then
		AMQP_MANAGEMENT_URL=$("$broker" management-url)
		export AMQP_MANAGEMENT_URL no_proxy='*'
	fi
	exchange declare orders topic
}

# What examples declare and leave behind.
drop_all() {
	drop copies payments orders task_queue hello files pictures results archive app_archive events \
		tasks tasks.retry.1m tasks.dead old-orders failed-tasks failed invoices rpc_queue \
		greetings numbers urgent checks tasks.retry.5s tasks.retry.30s tasks.retry.5m reminders.later reminders seen zipped \
		stock stock-copy rows rehearsal customers imported job1 journal shop shop.dead \
		pages bills bills.parked sales restored thumbs thumbs.dead \
		traces charges charges.failed sizes sizes.dead ledger ledger.tmp ledger.dead hung \
		pictures.dead pictures.retry.5s texts texts.dead accounts images mail mail.parked \
		hooks hooks.dead hooks.retry.{5s,30s,5m} readings readings.dead prices europe tokens euros euros.dead cents \
		{albums,photos,gallery,factors,squares}{,.dead} scaled uploads \
		scans scans.dead scans.retry.{5s,30s}
}

teardown_file() { drop_all; }

setup() {
	feeder='' example_pid=''
	mkdir "$BATS_TEST_TMPDIR/world"
	cd "$BATS_TEST_TMPDIR/world" || return
	make_files
}

teardown() {
	end_feeder
	if [ -n "$example_pid" ]; then children "$example_pid" | xargs -r kill -KILL; fi
	end_spawned
}

# What is emitted with the examples' keys also goes to the queue `copies'.
listen_to_all() {
	receive_logs -q copies --until-empty
	receive_logs_direct -q copies --until-empty info warning error
	receive_logs_topic -q copies --until-empty '#'
	receive_logs_headers -q copies --until-empty host=web1
	queue bind copies orders order.new
}

make_files() {
	seq -f 'order %.0f' 3 >orders.txt
	printf 'order.new\t%s\n' 17 18 >orders.tsv
	seq -f 'line %.0f of a log' 3 >app.log
	echo '{"level": "app.error", "text": "Disk full"}' >app.json
	printf '\x89PNG\r\n\x1a\n\0\0' >picture.png
	echo pixels | tee 16.jpg >17.jpg
	printf '%s\n' '2026-01-31 10:00:00 INFO started' '2026-01-31 10:00:01 ERROR checkout failed' \
		'java.lang.IllegalStateException: empty cart' $'\tat shop.Cart.total(Cart.java:17)' \
		'Caused by: java.io.IOException: closed' $'\t... 12 more' '2026-01-31 10:00:02 ERROR pricing failed' \
		'Traceback (most recent call last):' '  File "price.py", line 3, in <module>' "KeyError: 'sku'" >shop.log
	touch web.conf
	mkdir outgoing scans
	cp picture.png scans/Köln.png
	printf '#!/bin/sh\nread -r file; echo "resized $file"\n' >resize
	printf '#!/bin/sh\ncat\n' >job
	printf '#!/bin/sh\necho "$2 at $1"\n' >scale
	printf '%s\n' '#!/bin/sh' \
		"awk '{ for (b = 1; n < \$1; n++) { c = a + b; a = b; b = c } printf \"%d\", a }'" >fib
	cat >place-order <<-'END'
		#!/bin/sh
		send --require-route=no -e orders -r order.new -H region=eu -C application/json \
			'{"id": 17, "total": 42}' >/dev/null
	END
	printf '#!/bin/sh\ngrep -q total\n' >check-order
	printf '#!/bin/sh\nsend -e orders -r order.paid 17 && ./place-order\n' | install /dev/stdin buy
	printf '#!/bin/sh\nsend -q orders 17 && receive -q orders -c 1\n' >run-tests
	printf '#!/bin/sh\necho "paging: $(cat)"\n' >page-me
	cat >thumbnail <<-'END'
		#!/bin/sh
		[ -s "$1" ] || { echo 'empty file' >&2; exit 1; }
		echo "thumbnail of $1"
	END
	cat >checkout <<-'END'
		#!/bin/sh
		price=$(rpc-call -q prices -W 60 '{"sku": "A17"}') && echo "total: $price"
	END
	echo '[{"payload": "x", "properties": {"delivery_mode": 2, "headers": {"eta": "undefined"}}, "message_count": 0}]' \
		>dump.json
	chmod +x run-tests resize job fib place-order check-order page-me thumbnail scale checkout
}

# --- where examples are ---------------------------------------------------------------------------

page_lines() { # PAGE
	awk '/^```/ { inside = $0 == "```sh"; next } inside' "$1"
}

# Lines to whole commands, each ended by a NUL byte.
commands() {
	local line command=
	while IFS= read -r line; do
		[ -n "$command$line" ] || continue
		command+=$line$'\n'
		case $line in *\\) continue ;; esac
		bash -nc "$command" 2>/dev/null || continue
		printf '%s\0' "$command"
		command=
	done
	[ -z "$command" ] || { echo "not a command: $command" >&2; return 1; }
}

# --- running one ----------------------------------------------------------------------------------

receives() { [[ $1 =~ (^|[^.[:alnum:]])(receive|worker)([^[:alnum:].]|$) && $1 != *--setup* ]]; }
serves() { [[ $1 =~ rpc[-_]serve ]]; }
calls() { [[ $1 =~ rpc[-_](call|client) ]]; }
emits() { [[ $1 =~ emit[-_]log ]]; }
steers() { [[ ${1#rmq } == 'fleet '* ]]; }

fill_queues() { # COMMAND
	send -q orders -l <<<$'17\n18'
	send -q orders -H customer=7 -H run=test-1 19
	work-publish 16.jpg
	if [[ $1 == *'-q tasks'* ]]; then work-publish -q tasks 17.jpg; fi
}

# Somebody else who logs. Whether anybody listens yet is not his affair.
feed() {
	while :; do
		emit_log tick
		emit_log_direct error tick
		emit_log_topic kern.critical tick
		emit_log_topic app.info tick
		send --require-route=no -e amq.topic -r kern.critical tick
		emit_log_headers host=web1 level=warning -- tick
		sleep 0.1
	done
}

start_feeder() {
	feed </dev/null >/dev/null 2>&1 3>&- &
	feeder=$!
}

end_feeder() {
	[ -n "$feeder" ] || return 0
	kill "$feeder"
	wait "$feeder" || true
	feeder=''
}

start_server() {
	spawn server rpc_server ./fib
	await_consumers 10 1 rpc_queue
}

end_server() {
	kill -TERM "$server_pid"
	expect_status 0 server
}

start_fleet() {
	spawn member worker --fleet prod -q tasks -- cat
	await 20 fleet -c 1 prod >/dev/null 2>&1
}

end_fleet() {
	kill -TERM "$member_pid" 2>/dev/null || true # it may have been drained
	expect_status 0 member
}

answers() { [ "$(rpc_client -W 1 30 2>/dev/null)" = 832040 ]; }

printed() {
	[ -s "$BATS_TEST_TMPDIR/example.out" ] ||
		[ -n "$(find . -type f -newer ../stamp -size +0)" ]
}

ended() { gone "$example_pid"; }

# It has ended; or it is of a kind that need not end, has done something, and had time for more.
had_time() { # COMMAND
	[[ $1 != *--until-done* ]] || { ended; return; }
	ended || { serves "$1" && answers; } || { [ "$SECONDS" -ge 2 ] && receives "$1" && printed; }
}

children() { # PID
	cat /proc/[0-9]*/stat 2>/dev/null | awk -v parent="$1" '$4 == parent { print $1 }' | sort -n
}

# The first program of a line is the one whose end ends the others. A shell that is not needed any
# more has become that program.
end_first() {
	local first=
	case $(tr '\0' ' ' <"/proc/$example_pid/cmdline") in
	bash\ *) first=$(children "$example_pid" | head -n 1) ;;
	esac
	kill -TERM "${first:-$example_pid}"
}

run_example() { # COMMAND
	printf '%s' "$1"
	touch ../stamp
	case $1 in *receive[-_]logs* | *'worker -e'*) start_feeder ;; esac
	if calls "$1"; then start_server; fi
	if steers "$1"; then start_fleet; fi
	SECONDS=0
	spawn example bash -uc "$1"
	await 20 had_time "$1" || { cat "$BATS_TEST_TMPDIR/example.err"; return 1; }
	ended || end_first || await 5 ended # it may be faster
	expect_status 0 example
	example_pid=''
	end_feeder
	if calls "$1"; then end_server; fi
	if steers "$1"; then end_fleet; fi
	cat "$BATS_TEST_TMPDIR/example.out"
	diff /dev/null "$BATS_TEST_TMPDIR/example.err"
	if receives "$1" || calls "$1"; then printed || { echo "it printed nothing"; return 1; }; fi
	if emits "$1"; then receive -q copies -c 1 --timeout 5; fi
}

run_examples() { # FILE: of whole commands
	local -a all
	local command
	mapfile -d '' all <"$1"
	[ "${#all[@]}" -gt 0 ]
	for command in "${all[@]}"; do
		if receives "$command"; then fill_queues "$command"; fi
		receive -q copies --until-empty >/dev/null
		run_example "$command"
	done
}

# Without what others left behind, and leaving nothing to others.
alone() { # COMMAND...
	drop_all
	"$@"
	drop_all
}

# A page whose sh blocks are terminals.
walk() { # PAGE
	alone /usr/bin/python3 "$tests/helpers/session.py" "$1"
}

@test "the pages by topic" {
	command -v jq >/dev/null || skip "no jq"
	local page
	for page in "$root"/docs/*.md; do
		if [[ $page != */recipes.md && -n $(page_lines "$page") ]]; then walk "$page"; fi
	done
}

classic_ledger() {
	queue declare ledger --queue-type classic
	queue bind ledger amq.topic 'ledger.#'
}

make_photos() {
	mkdir photos backup
	echo pixels | tee "photos/été "{3..200}.jpg "backup/scan "{1,2}.jpg >/dev/null
	touch "photos/scan "{1,2}.jpg
}

need_programs() { # NAME...
	local name
	for name; do command -v "$name" >/dev/null || skip "no $name"; done
}

start_webhook() {
	spawn webhook /usr/bin/python3 "$tests/helpers/webhook.py"
	await 10 test -s ../webhook.out
	WEBHOOK=$(<../webhook.out)
	export WEBHOOK no_proxy='*'
}

@test "the recipes" {
	need_control management
	need_programs jq curl sqlite3
	start_webhook
	printf '{"payload": "disk is %s", "received_at": %s}\n' slow 1795417200.250 gone 1795417203 >incident.json
	cp "$root/examples/dump-to-json.sh" .
	printf one >rabtap-1.dat
	echo '{"Exchange": "", "RoutingKey": "k", "DeliveryMode": 2, "DeliveryTag": 1, "Headers": null, "Body": ""}' >rabtap-1.json
	printf two >msg-0000
	echo '{"headers": null, "properties": {"delivery_mode": 2, "timestamp": "2026-11-23 08:00:00 +0100 CET"}}' \
		>msg-0000-headers+properties.json
	make_photos
	drop_all
	classic_ledger
	start_fleet
	/usr/bin/python3 "$tests/helpers/session.py" "$root/docs/recipes.md"
	grep -x 'worker: paused' ../member.err
	end_fleet
	[ "$(cat ./*-*.png)" = $'16.jpg at 320\n16.jpg at 640' ]
	diff <(printf 'thumbnail of %s\n' photos/* | sort) <(grep -o 'thumbnail of.*' thumbs.log | sort)
	grep -Fx $'photos/été 3.jpg\tthumbnail of photos/été 3.jpg' thumbs.log
	[ "$(jq -r .payload deleted.json)" = 'invoice m2' ]
	[ "$(receive -q mail --until-done)" = 'invoice m1' ]
	[ "$(receive -q mail.parked --until-done)" = 'invoice m3' ]
	[ "$(receive -q rehearsal --until-empty)" = $'disk is slow\ndisk is gone' ]
	[ "$(receive -q imported --until-empty -F '%s:%T ')" = 'one: two:1795417200 ' ]
	drop_all
}

@test "the recipe for stack traces keeps every line of the log" {
	need_programs jq
	drop_all
	/usr/bin/python3 "$tests/helpers/session.py" "$root/docs/recipes.md" 'Keep stack traces whole'
	[ "$(wc -l <traces.json)" = 3 ]
	jq -r .payload traces.json | cmp - shop.log
}

@test "the recipe for a webhook retries only what may succeed later" {
	need_programs curl
	start_webhook
	alone /usr/bin/python3 "$tests/helpers/session.py" "$root/docs/recipes.md" 'to a webhook'
	printf '{"status":%s}\n' 200 204 301 404 408 422 429 500 503 0 | work-publish -l -q hooks
	run -1 worker -q hooks --attempts 2 --until-done -- \
		sh -c 'tee -a attempts | sh post.sh "$WEBHOOK"'
	[ "$(grep -oE '[0-9]+' attempts | sort | uniq -d | xargs)" = '0 301 408 429 500 503' ]
	[ "$(receive -q hooks.dead --until-empty | grep -oE '[0-9]+' | sort | xargs)" = '0 301 404 408 422 429 500 503' ]
}

@test "the token script lets a sender spool in an outage, but not with wrong credentials" {
	need_programs jq curl
	local code sender=(env HOME="$PWD" send -q tokens --password-command ./token)
	start_webhook
	sed -n '/^## Passwords/,/^## TLS/p' "$root/docs/configuration.md" |
		sed -n "s|https://login.example/|$WEBHOOK|; /^#!/,/^esac/p" | install /dev/stdin token
	jq -n '{status: 200, reply: "{\"access_token\": \"secret\"}"}' >.rabbit-client
	HOME=$PWD run -0 ./token
	[ "$output" = secret ]
	for code in 400 401; do
		echo "{\"status\": $code}" >.rabbit-client
		run -78 "${sender[@]}" --spool outgoing "$code"
	done
	for code in 0 408 429 503; do
		echo "{\"status\": $code}" >.rabbit-client
		"${sender[@]}" --spool outgoing "$code"
		spool flush outgoing
	done
	[ "$(receive -q tokens --until-done | xargs)" = '0 408 429 503' ]
}

@test "the recipe for SQLite loads all of a batch or nothing, and sets only bad messages aside" {
	need_programs sqlite3
	local entry
	entry=$(sed -n 's|^\*/5 \* \* \* \* ||p' "$root/docs/recipes.md")
	mkdir readings
	cd readings
	alone /usr/bin/python3 "$tests/helpers/session.py" "$root/docs/recipes.md" 'into SQLite'
	printf '%s\0' '{"id":3,"temp":1}' '{"id":4}' broken $'{"id":"it\x27s \\"é\\"",\n\t"temp":2}' |
		work-publish -0 -q readings
	receive -q readings --peek -J >batch.json
	run ! sqlite3 -bail readings.db '.read load.sql' <batch.json
	[ "$(sqlite3 readings.db 'SELECT count(*) FROM readings')" = 2 ]
	HOME=$PWD/.. sh -c "$entry"
	[ "$(sqlite3 readings.db 'SELECT id FROM readings ORDER BY id')" = $'1\n2\n3\nit\x27s "é"' ]
	[ "$(receive -q readings.dead --until-empty | LC_ALL=C sort)" = $'broken\n{"id":4}' ]
	seq -f '{"id":%.0f,"temp":0}' 1200 | work-publish -l -q readings
	HOME=$PWD/.. run -0 sh -c "$entry"
	[ -z "$output" ] # or cron sends mail
	[ "$(sqlite3 readings.db 'SELECT count(*) FROM readings')" = 1201 ]
}

@test "the recipe for a transform keeps properties, and sets only bad messages aside" {
	need_programs jq
	alone /usr/bin/python3 "$tests/helpers/session.py" "$root/docs/recipes.md" 'Transform many'
	printf '%s\n' '{"price":1}' '{"price":[]}' broken '{"price":2}' | send -l -q euros -H shop=7
	run -1 sh -c "$(sed -n '/rmq worker -q euros/,/convert.log/{s/ &&$//; p;}' "$root/docs/recipes.md")"
	[ "$(receive -q cents --until-done -F '%s %{shop}\n' | sort)" = $'{"price":100} 7\n{"price":200} 7' ]
	[ "$(receive -q euros.dead --until-done | LC_ALL=C sort)" = $'broken\n{"price":[]}' ]
}

@test "the recipe for an RPC service fails for a wrong or missing request" {
	need_programs jq
	drop_all
	sed -n '/^### Stand in for/,/^The last line/p' "$root/docs/recipes.md" | page_lines - >recipe
	sh recipe
	sed -i s/A17/B18/ checkout
	run -1 sh recipe
	[ "$output" = $'total: 42\nfalse' ]
	echo '#!/bin/sh' >checkout
	run -1 sh -c "$(sed 's/-W 30/-W 5/' recipe)"
}

@test "the recipe for several workers has one true verdict" {
	need_control management
	sed -n '/^### Share a batch/,/^Old dead/p' "$root/docs/recipes.md" | page_lines - >recipe
	make_photos
	drop_all
	printf '%s\0' photos/* | work-publish -q thumbs -0
	run -2 sh recipe
	[[ $output == *"queue 'thumbs.dead' holds 2 failed jobs"* ]]
	# No worker gives up on a job in this run, but the batch is still incomplete.
	run -2 sh recipe
	cp backup/* photos
	move --to-origin thumbs.dead
	run -0 sh recipe
	diff <(printf 'thumbnail of %s\n' photos/* | sort) <(grep '^thumbnail of' thumbs.log | sort)
}

pipeline_section() { # TITLE
	sed -n "/^## $1/,/^## /p" "$root/docs/pipelines.md" | page_lines - | grep -v '^# =>'
}

@test "the guide's pipeline gives 1 for a failed job, and its continuation finishes that and the waiting ones" {
	drop_all
	: >16.jpg
	run -1 bash <(pipeline_section 'A pipeline in a script')
	[ "$(<gallery.txt)" = 'thumbnail of 17.jpg' ]
	echo pixels | tee 16.jpg >18.jpg
	echo 18.jpg >waiting.txt
	work-publish -q albums waiting.txt
	run -0 bash <(pipeline_section 'Continuing')
	[ "$output" = "$(printf 'thumbnail of %s.jpg\n' 16 17 18)" ]
	drop_all
}

@test "a second batch has its own verdict" {
	need_control management
	drop_all
	work-publish -q thumbs missing.jpg
	run -1 worker -q thumbs --attempts 1 --until-done -I {} -- ./thumbnail {}
	eval "$(grep '^rmq move --discard.* thumbs.dead' "$root/docs/recipes.md")"
	work-publish -q thumbs 17.jpg
	sh -c "$(sed -n '/^### Share a batch/,/^Old dead/p' "$root/docs/recipes.md" | page_lines -)"
	grep 'thumbnail of 17.jpg' thumbs.log
	grep missing.jpg failed.json
}

replacement() { sed -n '/^### Change a classic/,/^### Record/p' "$root/docs/recipes.md" | page_lines -; }

@test "the recipe for a quorum queue also replaces one, and gives it a dead-letter queue" {
	need_control management
	drop_all
	queue declare ledger --queue-type quorum
	queue bind ledger amq.topic 'ledger.#'
	send -e amq.topic -r ledger.old kept
	sh -c "$(replacement)"
	run worker -q ledger --attempts 1 -c 1 -W 60 --exit-map 0=reject -- true
	[ "$(receive -q ledger.dead -c 1 -W 60)" = kept ]
}

@test "the recipe for a quorum queue leaves the original alone if an argument is refused" {
	drop_all
	classic_ledger
	send -e amq.topic -r ledger.old 1
	run -78 sh -c "$(replacement | sed 's/--queue-type quorum/& --arg x-queue-mode=lazy/')"
	send -e amq.topic -r ledger.new 2
	[ "$(receive -q ledger -c 2 -W 60 -F %s)" = 12 ]
}

@test "the recipe for a quorum queue loses nothing while a publisher goes on" {
	need_control management
	drop_all
	classic_ledger
	seq 1000 | send -l -e amq.topic -r ledger.old
	spawn publisher bash -c 'for ((n = 1001; ; n++)); do
		[ ! -e stop ] || break
		echo "$n"
		sleep 0.01
	done | tee sent | send -l -e amq.topic -r ledger.new'
	queue wait --messages 1001 -W 60 ledger
	/usr/bin/python3 "$tests/helpers/session.py" "$root/docs/recipes.md" 'into a quorum queue'
	touch stop
	expect_status 0 publisher 60
	send -e amq.topic -r ledger.last bound
	queue declare ledger --queue-type quorum --dead-letter-exchange '' --dead-letter-routing-key ledger.dead
	run -67 queue stat ledger.tmp
	receive -q ledger --until-empty -F '%r %s\n' >received
	diff <({ seq -f 'ledger.old %.0f' 1000; sed 's/^/ledger.new /' sent; echo ledger.last bound; } | sort) \
		<(sort -u received)
	diff <(seq -f 'ledger.old %.0f' 1000) <(grep old received)
}

@test "the recipe for a quorum queue keeps the messages that a consumer holds" {
	need_control management
	drop_all
	classic_ledger
	send -q ledger held
	spawn holder worker -q ledger -p 1 --grace 0 -- sh -c 'touch started; exec sleep 600'
	await 60 test -e started
	run -1 sh -c "$(replacement | sed 's/--done/& -W 25/')"
	[[ $output == *"queue 'ledger'"* ]]
	end_spawned
	[ "$(receive -q ledger -c 1 -W 60)" = held ]
}

# Each example that moves old-orders and then deletes it must give up instead.
refuse_deletion() { # SECS
	local page line status
	declare_queue orders
	while read -r page; do
		line=$(awk '/^rmq move.* old-orders .*&&/, /queue delete/' "$page")
		status=0
		sh -c "${line/wait --done/& -W $1}" 2>refusal || status=$?
		[ "$status" -eq 1 ]
		grep -F -e "timed out after $1 s: queue 'old-orders' still has 1 " \
			-e "not done: another consumer of queue 'old-orders'" refusal
	done < <(grep -rl 'queue delete old-orders' "$root/docs" "$root/README.md")
	[ -n "$line" ]
}

@test "no example forces the deletion of a queue" {
	find "$root/docs" "$root/README.md" -name '*.md' -exec awk '
		/^```/ { inside = !inside }
		inside && /queue delete.*--force/ { print FILENAME ": " $0; found = 1 }
		END { exit found }' {} +
}

@test "the examples that move and delete a queue keep the messages that a consumer holds" {
	need_control management
	drop_all
	queue declare --queue-type classic old-orders
	send -q old-orders held
	spawn holder worker -q old-orders -p 1 --grace 0 -- sh -c 'touch started; exec sleep 600'
	await 60 test -e started
	refuse_deletion 5
	end_spawned
	[ "$(receive -q old-orders -c 1 -W 60)" = held ]
}

@test "the examples that move and delete a queue keep native retries that are not yet due" {
	need_control management
	can_delay || skip 'needs RabbitMQ 4.3'
	local options=(-q old-orders --attempts 2 --delays 10m --retry-type native --hold 0)
	drop_all
	worker --setup "${options[@]}"
	work-publish -q old-orders later
	worker "${options[@]}" --max-jobs 1 -- false
	refuse_deletion 20
	drop old-orders old-orders.dead
}

shows_address() { queue info hung | grep -oE '[0-9.]+:[0-9]+, user' | cut -d , -f 1 | grep . >address; }

@test "the recipe for a stuck consumer" {
	need_control management ctl
	send -q hung held
	spawn holder worker -q hung --heartbeat 600 -p 1 -- sh -c 'touch started; exec sleep 600'
	await 60 test -e started
	await 60 shows_address
	kill -STOP "$holder_pid"
	sed -n '/^pid=.*list_connections/,/close_connection/p' "$root/docs/recipes.md" |
		sed "s|rabbitmqctl|'$broker' ctl|; s|127.0.0.1:60626|$(cat address)|" >recipe
	sh -e recipe
	[ "$(receive -q hung -c 1 -W 60)" = held ]
}

# The message "huge" gets its pod killed, and "bad" always fails.
prepare_pods() {
	drop_all
	eval "$(grep '^rmq worker --setup' "$root/docs/deployment.md")"
	printf '%s\n' {1..6} huge bad {7..12} | work-publish -q pictures -l
	cat >resize <<-'END'
		#!/bin/sh
		read -r name
		echo "$name" >>runs
		case $name in huge) kill -KILL "$POD" $$ ;; bad) exit 1 ;; esac
	END
}

pod() { sh -c 'export POD=$$; exec "$@"' sh "$@"; } # COMMAND...

# Prints the words of a command in the manual's manifest of that kind, with local paths.
manifest_command() { # KIND CONTAINER [PROBE]
	/usr/bin/python3 - "$root/docs/deployment.md" "$@" <<-'END' | sed 's|^/resize|.&|; s|/dev/shm/||'
		import re, sys, yaml
		path, kind, name, *probe = sys.argv[1:]
		blocks = map(yaml.safe_load, re.findall('(?s)```yaml(.*?)```', open(path).read()))
		spec = next(block['spec'] for block in blocks if block.get('kind') == kind)
		pod = spec.get('jobTargetRef', spec)['template']['spec']
		container = next(c for c in pod.get('initContainers', []) + pod['containers'] if c['name'] == name)
		runs = container[probe[0]]['exec'] if probe else container
		print(*runs['command'], *runs.get('args', []), sep='\n')
	END
}

check_pods() {
	await_depth 60 2 pictures.dead
	[ "$(receive -q pictures.dead --peek -F '%s\n' | sort | xargs)" = 'bad huge' ]
	diff <(printf '%s\n' {1..12} huge{,,,} bad{,,} | sort) <(sort runs)
}

@test "a Job of Kubernetes gets past bad messages, and has a true verdict" {
	need_control management
	local verdict limits
	verdict=$(sed -n '/^rmq queue wait --done/s/thumbs/pictures/gp' "$root/docs/recipes.md")
	read -ra limits < <(sed -n 's/^rmq worker --setup//p' "$root/docs/deployment.md")
	prepare_pods
	run -1 sh -c "${verdict/--done/--done -W 3}"
	for _ in {0..6}; do # the default backoffLimit
		run pod worker "${limits[@]}" --prefetch 1 --until-done -- ./resize
		[ "$status" -gt 1 ] || break
	done
	[ "$status" -eq 1 ]
	check_pods
	run -2 sh -c "$verdict"
	move --to-origin pictures.dead
	worker "${limits[@]}" --until-done -- true
	sh -c "$verdict"
	drop_all
}

@test "a pod of the Deployment is ready only when its worker has subscribed" {
	local -a setup worker probe
	mapfile -t setup < <(manifest_command Deployment setup)
	mapfile -t worker < <(manifest_command Deployment worker)
	mapfile -t probe < <(manifest_command Deployment worker readinessProbe)
	drop_all
	printf '#!/bin/sh\necho >>runs\nexit 1\n' | install /dev/stdin resize
	AMQP_URL=amqp://nobody:wrong@${AMQP_URL#*@} run -77 "${setup[@]}"
	AMQP_URL=amqp://nobody:wrong@${AMQP_URL#*@} spawn refused "${worker[@]}"
	spawn early "${worker[@]}"
	await_log 'Login was refused' ../refused.err
	await_log 'cannot find queue' ../early.err
	run -1 "${probe[@]}"
	"${setup[@]}"
	await 60 "${probe[@]}"
	work-publish -q pictures bad
	await_depth 60 1 pictures.dead
	[ "$(wc -l <runs)" -eq 3 ]
	drop_all
}

@test "the pods of KEDA get past bad messages" {
	local -a args
	mapfile -t args < <(manifest_command ScaledJob worker)
	prepare_pods
	for _ in {1..19}; do run pod "${args[@]}"; done # one for each run that check_pods expects
	check_pods
	drop_all
}

@test "the pods of KEDA get past a job that asks for a later retry" {
	command -v jq >/dev/null || skip "no jq"
	local -a args
	mapfile -t args < <(manifest_command ScaledJob worker)
	prepare_pods
	queue purge pictures
	printf '#!/bin/sh\ngrep good || exit 75\n' >resize
	printf '%s\n' later good | work-publish -q pictures -l
	run -1 pod "${args[@]}"
	run -0 pod "${args[@]}"
	[ "$output" = good ]
	drop_all
}

@test "the remedy for a dump of the management API" {
	command -v jq >/dev/null || skip "no jq"
	drop restored
	/usr/bin/python3 "$tests/helpers/session.py" "$root/docs/formats.md" 'Envelope members'
	[ "$(receive -q restored --until-empty -F %h)" = '{"eta":null}' ]
}

@test "the example of failover continues on the second host" {
	drop_all
	cd "$BATS_TEST_TMPDIR"
	spawn_proxy
	sed -n '/^export AMQP_URL/,/resize/p' "$root/docs/networks.md" |
		sed "s|amqp://.*rabbit1.example|$through|; s|,rabbit2.example/shop|$past$vhost|; s|^rmq|exec &|" >recipe
	spawn roamer env -C world sh ../recipe
	queue wait --consumers 1 pictures
	kill -KILL "$proxy_pid"
	await_log 'connection' roamer.err
	work-publish -q pictures 17.jpg
	await_log 'resized 17.jpg' roamer.out
	end_spawned
	drop_all
}

@test "the example of several events fails if either is missing" {
	local key
	sed -n '/^## Several events/,/^## The command/p' "$root/docs/reference/expect.md" | page_lines - |
		sed 's/--within 20/--within 4/; s/order.paid/& --within 2/' >recipe
	for key in order.new order.paid; do
		printf '#!/bin/sh\nseq 2 | send -l -e orders -r %s\n' "$key" >buy
		run -1 sh recipe
	done
}

@test "the recipe for the journal" {
	command -v jq >/dev/null || skip "no jq"
	# shellcheck disable=SC2317,SC2329 # the recipe calls it
	journalctl() {
		printf '%s\n' '{"MESSAGE": "two\nlines", "PRIORITY": "3", "SYSLOG_IDENTIFIER": "app"}' '{"MESSAGE": null}' \
			'{"MESSAGE": [27, 91, 51, 49, 109, 195, 182, 107], "SYSLOG_FACILITY": "9", "_COMM": "job"}'
	}
	receive_logs_topic -e app_logs --durable -q journal --until-empty '#'
	eval "$(sed -n "/^journalctl/,/--reject-file/{ s|/usr/share/doc/rmq-tools|\"\$root\"|; p; }" "$root/docs/recipes.md")"
	[ "$(receive -q journal --until-empty -F '%r %s|')" = $'daemon.error app: two\nlines|cron.info job: ök|' ]
}

@test "the recipe for the firehose" {
	"$broker" can vhosts || skip "cannot trace a virtual host of this broker"
	sed -n '/^rabbitmqctl trace_on/,/trace_off/p' "$root/docs/recipes.md" |
		sed "s|^rabbitmqctl|'$broker' ctl|; s|-p /|-p $VHOST|" >recipe
	start_feeder
	spawn example bash -e recipe
	expect_status 0 example 60
	example_pid=''
	cat "$BATS_TEST_TMPDIR/example.out"
	grep '^publish.direct_logs tick .*"routing_keys":\["error"]' "$BATS_TEST_TMPDIR/example.out"
}

# Runs our side of the row that begins with this command.
translated() { # COMMAND
	eval "$(awk -F '`' -v theirs="$1" '$2 == theirs { print $6 }' "$root/docs/amqp-tools.md")"
}

@test "the table for rabbitmqadmin" {
	need_control management
	translated 'declare queue name=Q'
	run -1 translated 'get queue=Q'
	for _ in 1 2; do translated 'publish routing_key=Q payload=TEXT'; done
	[ "$(translated 'get queue=Q')" = TEXT ]
	await_depth 60 2 Q
	[ "$(translated 'get queue=Q ackmode=ack_requeue_false')" = TEXT ]
	await_depth 60 1 Q
	translated 'purge queue name=Q'
	[ "$(depth Q)" -eq 0 ]
	translated 'list queues' | grep -w ^Q
}

@test "a container's log on Kubernetes" {
	local logs=pods/shop_web-0_1234/nginx
	sed -n '/^rmq send .*nginx.state/,/pods/{ s|/var/log/||; s|--follow|&=once|; p; }' "$root/docs/follow.md" >ship
	drop archive
	mkdir -p "$logs"
	echo one >"$logs/0.log"
	sh ship
	echo two >>"$logs/0.log"
	mv "$logs"/0.log{,.20260131-100000}
	echo three >"$logs/0.log"
	gzip <"$logs/0.log.20260131-100000" >"$logs/0.log.20260131-100000.tmp"
	sh ship
	mv "$logs"/0.log.20260131-100000.{tmp,gz}
	rm "$logs/0.log.20260131-100000"
	echo four >"$logs/1.log"
	sh ship
	rm -r "${logs%/*}"
	mkdir -p "${logs/1234/5678}"
	echo five >"${logs/1234/5678}/0.log"
	run -1 sh ship
	[[ ${lines[0]} == *'cannot be recovered' ]] # the manual mentions this needless warning
	[ "$(receive -q archive --until-empty | paste -sd ' ')" = 'one two three four five' ]
}

@test "a worker with the arguments of its pod" {
	command -v jq >/dev/null || skip "no jq"
	local -a args
	mapfile -t args < <(manifest_command ScaledJob worker)
	work-publish -q pictures 17.jpg
	[ "$("${args[@]}")" = "resized 17.jpg" ]
}

@test "README.md, without files and without the short names that packages omit" {
	command -v jq >/dev/null || skip "no jq"
	local name
	mkdir empty shadow
	for name in send receive worker move queue exchange spool expect sandbox fleet; do
		ln -s "$(type -P false)" "shadow/$name"
	done
	alone env -C empty PATH="$PWD/shadow:$PATH" LC_ALL=C.UTF-8 \
		/usr/bin/python3 "$tests/helpers/session.py" "$root/README.md"
}

@test "the first commands of README.md" {
	mkdir empty
	cd empty
	awk '/^```/ && inside { exit } inside; /^```/ { inside = 1 }' "$root/README.md" >../recipe
	for _ in 1 2; do
		run -0 --separate-stderr timeout 60 sh -e ../recipe
		[ "${lines[0]}" = 'Disk full' ]
		diff <(cksum /bin/*sh | sort) <(printf '%s\n' "${lines[@]:1}" | sort)
	done
	drop alerts checksums checksums.dead checksums.retry.{5s,30s}
}

@test "the context in README.md connects over TLS" {
	need_control tls
	[[ $("$broker" tls-url "$VHOST") =~ ^amqps://([^:]*):([^@]*)@(.*) ]]
	local user=${BASH_REMATCH[1]} password=${BASH_REMATCH[2]} address=${BASH_REMATCH[3]}
	umask 077
	mkdir -p .config/rmq-tools
	sed -n '/^\[prod]/,/^tls-ca/p' "$root/README.md" |
		sed "s|shop@rabbit.example/shop|$user@$address|" >.config/rmq-tools/config
	echo "$password" >.rabbit-password
	cp "$("$broker" tls-dir)/ca.pem" rabbit-ca.pem
	drop hello
	env -u XDG_CONFIG_HOME -u AMQP_URL HOME="$PWD" rmq send --context prod hello
	[ "$(receive -c 1 -W 60)" = hello ]
}

@test "the picture in README.md" {
	alone /usr/bin/python3 "$root/scripts/picture" --check
}

# Every program under every name, as far as it has examples of its own.
help_lines() {
	local name
	for name in send receive work-publish worker rpc-serve move queue exchange spool expect sandbox fleet rpc-call \
		{emit,receive}-log{,s}{,-direct,-topic,-headers}; do
		command -v "$name" >/dev/null || continue
		"$name" -h | sed -n '/^examples:/,/^$/s/^  //p'
	done
}

@test "what -h shows" {
	listen_to_all
	worker --setup -q tasks # or an example reports that it has declared these queues
	help_lines | commands >../commands
	run_examples ../commands
}

@test "the manual's pages" {
	local page
	listen_to_all
	for page in "$root"/docs/reference/*.md; do
		echo "== ${page##*/}"
		page_lines "$page" | commands >../commands
		run_examples ../commands
	done
}
