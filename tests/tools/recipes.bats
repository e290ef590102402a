#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# The manual's recipes on a second run, and with a step that fails.  Each case takes the recipe's text from its page.
# examples.bats checks what the recipes print on a first run.
# shellcheck disable=SC2154,SC2016 # variables of broker.bash; code for other shells
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker
load ../manual

setup_file() {
	new_vhost
	if "$broker" can management; then
		AMQP_MANAGEMENT_URL=$("$broker" management-url)
		export AMQP_MANAGEMENT_URL no_proxy='*'
	fi
}

setup() {
	policies=()
	command -v jq >/dev/null || skip 'no jq'
	cd "$BATS_TEST_TMPDIR" || return
	docs=$tests/../docs
}

teardown() {
	local name
	end_spawned
	for name in $(printf '%s\n' "${policies[@]}" | sort -u); do "$broker" ctl clear_policy -p "$VHOST" "$name"; done
}

# Writes to ./recipe the first code block that has the text.
take() { code_block "$1" "${2:-recipes.md}" >recipe; } # TEXT [PAGE]

# Replaces text in ./recipe, such as its sample data.
replace() { # OLD NEW
	local text
	text=$(<recipe)
	[[ $text == *"$1"* ]]
	printf '%s\n' "${text%%"$1"*}$2${text#*"$1"}" >recipe
}

# Runs ./recipe while a program, or one subcommand of it, fails without any effect.  The recipe must fail too.
fails_with() { # PROGRAM [SUBCOMMAND]
	rm -rf broken
	mkdir broken
	cat >"broken/$1" <<-END
		#!/bin/sh
		case "\$*" in '${2:-}'*) touch '$PWD/broken/reached'; exit 69 ;; esac
		exec '$(command -v "$1")' "\$@"
	END
	chmod +x "broken/$1"
	PATH=$PWD/broken:$PATH run ! timeout 60 bash recipe
	[ "$status" -ne 124 ]
	[ -e broken/reached ]
}

drain() { receive -q "$1" --until-done | paste -sd ' '; } # QUEUE
script() { printf '#!/bin/sh\n%s\n' "$2" | install /dev/stdin "$1"; } # FILE CODE

@test "a second backup restores only its own messages, and a failed one restores none" {
	drop stock
	take 'rmq receive -q stock --until-done'
	sh recipe
	[ "$(drain stock)" = '1 2 3' ]
	replace 'seq 3' 'seq 4 5'
	sh recipe
	[ "$(drain stock)" = '4 5' ]
	fails_with rmq receive
	[ "$(drain stock)" = '4 5' ]
}

@test "a backup whose restore failed is restored by the next run" {
	drop stock
	take 'rmq receive -q stock --until-done'
	fails_with rmq 'send -J'
	replace 'seq 3' 'echo 4'
	sh recipe
	[ "$(drain stock)" = '1 2 3 4' ]
}

@test "a failed peek keeps the previous copy, and a newer copy is not restored in part" {
	drop stock stock-copy
	seq 3 | send -l -q stock
	take 'rmq receive -q stock --peek'
	sh recipe
	fails_with rmq receive
	[ "$(jq -r .payload copy.json | xargs)" = '1 2 3' ]
	queue purge stock
	seq 4 8 | send -l -q stock
	run -78 sh recipe
	[ "$(drain stock-copy)" = '1 2 3' ]
}

@test "the search for traces finds those of a second run, and fails if the collector does" {
	drop traces
	take 'select(contains("KeyError"))'
	send -q traces 'KeyError: old'
	sh recipe
	send -q traces 'KeyError: new'
	run -0 sh recipe
	[ "$output" = $'KeyError: old\nKeyError: new' ]
	fails_with rmq receive
}

@test "no line of a log is passed over if its queue cannot be bound, or sent twice by a second run" {
	drop traces
	echo '2026-01-31 ERROR at Cart.java' >shop.log
	take '--checkpoint shop.state'
	fails_with rmq 'queue bind'
	sh recipe
	sh recipe
	[ "$(drain traces)" = '2026-01-31 ERROR at Cart.java' ]
}

@test "collecting logs across restarts creates its binding, and each run appends the new lines" {
	drop archive
	take "--until-empty -o all.log '#'"
	sh recipe
	for host in web1 web2; do
		emit_log_topic -e app_logs --durable backup.ok "$host"
		sh recipe
	done
	[ "$(xargs <all.log)" = 'backup.ok:web1 backup.ok:web2' ]
}

@test "the cron entry serves the queue of the page's examples" {
	drop pictures task_queue
	[[ $AMQP_URL =~ ^(amqp://[^:]*):([^@]*)(@.*) ]]
	local url=${BASH_REMATCH[1]}${BASH_REMATCH[3]}
	install -m 600 /dev/stdin .broker <<<"${BASH_REMATCH[2]}"
	script resize cat
	work-publish -q pictures 17.jpg
	work-publish other
	take '*/15 * * * * ' deployment.md
	sed -i -n 's|^\*/15 \* \* \* \* ||p' recipe
	[ "$(AMQP_URL=$url HOME=$PWD PATH=$PWD:$PATH sh recipe)" = 17.jpg ]
	[ "$(AMQP_URL=$url HOME=$PWD PATH=$PWD:$PATH sh recipe)" = '' ]
	[ "$(drain task_queue)" = other ]
}

@test "the test for CI has the status of its expectation, and fails without a broker" {
	take '--body-json .total=41'
	script place-order "send -e orders -r order.new '{\"total\": 42}'"
	run -1 sh -e recipe
	script place-order "send -e orders -r order.new '{\"total\": 41}'"
	replace '--within 3' '--within 60'
	sh -e recipe
	# A job runs under set -e, and has more commands.
	printf '%s\n' 'set -e' "$(<recipe)" true >recipe
	fails_with rmq 'queue wait'
	fails_with rmq 'exchange declare'
}

@test "the traced route gives the status of the trace" {
	need_control management
	take 'region=EU'
	run -1 sh recipe
	take 'grep -x invoices'
	sh recipe
	fails_with rmq exchange
}

@test "a depth that cannot be read is a failure" {
	take 'queue stat --print=ready numbers'
	fails_with rmq queue
}

@test "a batch fails if its files cannot be listed or a job fails, and passes once that job is repaired and retried" {
	drop thumbs thumbs.dead
	take 'find photos'
	script thumbnail 'test -s "$1"'
	run -1 sh recipe
	mkdir photos
	touch photos/1.jpg
	run -1 sh recipe
	echo pixels >photos/1.jpg
	run -1 sh recipe
	move --to-origin thumbs.dead
	sh recipe
}

@test "failed jobs stay dead letters if their files cannot be repaired" {
	drop thumbs thumbs.dead
	work-publish -q thumbs 1.jpg
	run -1 worker -q thumbs --attempts 1 --until-done -- false
	take 'cp backup/'
	run -1 sh recipe
	[ "$(depth thumbs.dead)" = 1 ]
}

@test "jobs with parameters fail without jq, and a second run replaces their results" {
	drop sizes sizes.dead
	take '--env width='
	fails_with jq
	for n in 1 2; do
		script scale "echo $n"
		sh recipe
		[ "$(cat 16-320.png 16-640.png | xargs)" = "$n $n" ]
	done
}

@test "a folder arrives with its dot files and the umask's mode, again after a change" {
	drop scans scans.dead
	take 'cat > save.sh'
	mkdir scans
	echo one | tee scans/.hidden >scans/a
	umask 027
	sh recipe
	[ "$(stat -c %a inbox/.hidden inbox/a | xargs)" = '640 640' ]
	echo two >scans/a
	sh recipe
	diff -r scans inbox
}

@test "a folder's recipe fails if a file is not sent, even where the receiver is on another host" {
	drop scans scans.dead
	take 'cat > save.sh'
	replace 'diff -r scans inbox' true
	run -1 sh recipe
	mkdir scans
	touch scans/a
	fails_with rmq send
	mkdir scans/folder
	run -1 sh recipe
}

send_records() { # RECORD...
	printf '%s\n' "$@" >input
	take '"event": "photo.new"'
	replace "echo '{\"id\": 18, \"event\": \"photo.new\"}'" 'cat input'
	sh recipe
}

@test "a record keeps its text, and is not sent with a rounded or missing id" {
	local good='{"id": "a", "event": "photo.new", "user": 9007199254740993}' bad
	drop sizes
	queue declare sizes
	run -0 send_records "$good" "$good"
	[ "$(receive -q sizes --until-done -F '%i %s')" = "a $good" ]
	for bad in '"id": 9007199254740993,' '"id": null,' ''; do
		run ! send_records "$good" "{$bad \"event\": \"photo.new\"}" "$good"
		[ "$(depth sizes)" = 0 ]
	done
	run ! send_records '{"id": 1}'
	fails_with jq
}

@test "the list of ids selects neither an empty body nor the neighbor of a long id" {
	drop sales
	send -q sales -b ''
	send -q sales '{"id":9007199254740992}'
	take '.id in @ids'
	run -0 sh recipe
	[ "$(sh recipe | wc -l)" = 4 ] # the two listed ids, from two runs
	replace "' 1 3 >" "' 9007199254740993 >"
	run -0 --separate-stderr sh recipe
	[ -z "$output" ]
}

@test "repairing a dead letter keeps its long numbers, and a second run finds nothing" {
	drop shop shop.dead
	work-publish -q shop '{"customer":{"id":"c18"},"order":9007199254740993}'
	run -1 worker -q shop --attempts 1 --until-done -- false
	take 'rmq move --to-origin --transform'
	sh recipe
	sh recipe
	[[ $(drain shop) == '{"customer":{"id":"c19"},"order":9007199254740993}' ]]
}

@test "the check for dead letters fails if it finds some or cannot run" {
	drop shop.dead
	queue declare shop.dead
	take 'report=$('
	run -0 sh recipe
	[ -z "$output" ]
	fails_with rmq queue
	send -q shop.dead 1
	run -1 sh recipe
	[[ $output == 'QUEUE CRITICAL'* ]]
}

@test "the transformation of many messages sets aside what it would round" {
	drop euros euros.dead cents
	take 'cat > convert.sh'
	send -q euros '{"price":1,"id":9007199254740993}'
	send -q euros '{"price":19.99}'
	run -1 sh recipe
	[ "$(drain euros.dead)" = '{"price":1,"id":9007199254740993}' ]
	[ "$(drain cents)" = '{"price":1999} {"price":250}' ]
	[ "$(sh recipe)" = '{"price":250}' ]
}

@test "deleting a message by its id keeps the copies of both runs" {
	drop mail
	take '--discard=deleted.json'
	sh recipe
	sh recipe
	[ "$(jq -r .payload deleted.json | xargs)" = 'invoice m2 invoice m2' ]
	fails_with rmq
}

@test "a dump that cannot be converted whole is not loaded" {
	drop imported
	cp "$docs/../examples/dump-to-json.sh" .
	printf one | tee rabtap-1.dat rabtap-2.dat >msg-0000
	echo '{"Exchange": "", "RoutingKey": "k", "DeliveryTag": 1, "Headers": null, "Body": ""}' >rabtap-1.json
	for files in 'rabtap-*.dat' 'msg-*[0-9]'; do
		take "dump-to-json.sh $files"
		run ! sh recipe
	done
	echo '{"headers": {"ns": 9007199254740993}, "properties": {}}' >msg-0000-headers+properties.json
	run sh recipe
	if [ "$status" = 0 ]; then
		[ "$(receive -q imported --until-done -F %h)" = '{"ns":9007199254740993}' ]
	else
		[[ $output == *'needs jq 1.7'* ]]
		[ "$(drain imported)" = '' ]
	fi
}

@test "a dump of the management API that cannot be read is a failure" {
	take '"undefined"' formats.md
	run ! sh recipe
}

@test "loading SQLite twice keeps one row for each id, and fails if the worker does" {
	command -v sqlite3 >/dev/null || skip 'no sqlite3'
	drop readings readings.dead
	take 'cat > load.sql'
	sh recipe
	[ "$(sh recipe)" = 2 ]
	fails_with rmq work-publish
	fails_with rmq worker
}

@test "the webhook's recipe fails while a message is refused" {
	drop hooks hooks.dead
	take 'cat > post.sh'
	export WEBHOOK=unused
	fails_with rmq work-publish
	script curl 'printf 400'
	PATH=$PWD:$PATH run -1 sh recipe
	script curl 'printf 204'
	PATH=$PWD:$PATH run -1 sh recipe
	move --to-origin hooks.dead
	PATH=$PWD:$PATH run -0 sh recipe
}

@test "reading a stream fails if a run does, and the next run catches up" {
	drop events
	take '--checkpoint events.state'
	fails_with rmq receive
	[ "$(sh recipe)" = '1 2 3 4 5 1 2 3 4 5 6' ]
	drop events
}

@test "the collectors' script fails when one of them does, and stops the other" {
	mkdir -p logs/billing.log
	take 'for key in backup billing'
	replace /var/log/app "$PWD/logs"
	spawn collectors bash recipe
	expect_status 73 collectors
	queue declare logs.backup
	await_consumers 60 0 logs.backup
}

@test "pausing waits for the running job, can be repeated, and fails for an unknown fleet" {
	drop pictures
	take 'rmq fleet -J'
	run -67 timeout 20 sh recipe
	work-publish -q pictures 17.jpg
	spawn member worker --fleet prod -q pictures -- sh -c 'touch started; until [ -e go ]; do sleep 0.1; done; touch done'
	await 60 fleet -c 1 prod
	await 60 test -e started
	replace 'fleet -J' 'fleet -J -c 1 -W 60'
	spawn pause sh -c 'sh recipe && test -e done'
	await_log 'asks this worker to pause' member.err
	touch go
	expect_status 0 pause
	sh recipe
}

@test "a queue is not replaced if its dead-letter queue cannot be declared" {
	drop ledger ledger.tmp
	send -q ledger kept
	take 'replace ledger ledger.tmp'
	fails_with rmq 'queue declare --if-missing'
	run -67 queue stat ledger.tmp
	[ "$(drain ledger)" = kept ]
}

take_replacement() {
	need_control management
	drop ledger ledger.tmp ledger.dead
	fill ledger 3 --queue-type classic
	queue bind ledger amq.topic 'ledger.#'
	take 'replace ledger ledger.tmp'
}

set_policy() { # NAME PRIORITY PATTERN DEFINITION
	policies+=("$1")
	"$broker" ctl set_policy -p "$VHOST" --apply-to queues --priority "$2" "$1" "$3" "$4"
}

shows() { queue info "$1" | grep -F -e "$2"; } # QUEUE TEXT

# Checks that the queue has the backlog, and is the only one that is bound.
has_backlog() { # QUEUE
	[ "$(exchange route amq.topic ledger.new)" = "$1" ]
	[ "$(drain "$1")" = '1 2 3' ]
}

@test "a queue is not replaced by one whose argument limits it to less than the backlog" {
	take_replacement
	replace '--queue-type quorum' '--queue-type quorum $limit'
	for limit in --max-length=2 --max-length-bytes=2; do
		limit=$limit run ! sh recipe
		[[ $output == *'the length limit of ledger.tmp may be too low' ]]
		queue delete ledger.tmp
	done
	limit=--max-length=3 fails_with rmq 'queue info'
	limit=--max-length=3 fails_with rmq 'queue stat'
	has_backlog ledger
}

@test "a queue is not replaced while a policy limits it to less than the backlog, and is once the policy fits" {
	need_control ctl
	take_replacement
	set_policy short 0 '^ledger\.tmp$' '{"max-length": 2}'
	run ! sh recipe
	[[ $output == *'the length limit of ledger.tmp may be too low' ]]
	drop ledger.tmp
	set_policy short 0 '^ledger(\.tmp)?$' '{"max-length": 3}'
	run -0 sh recipe
	[[ $output == *'{"type":"quorum","policy":"short"}'*'"max-length":3'* ]]
	has_backlog ledger
}

# The first policy is older than the queue, so that the queue's statistics never lack its length limit.
@test "a queue is not replaced by one that would lose a setting of its policy, and is once that is declared" {
	need_control ctl
	set_policy present 0 '^ledger$' '{"max-length": 50}'
	take_replacement
	run ! sh recipe
	[[ $output == *"ledger.tmp would lose the policy's max-length" ]]
	drop ledger.tmp
	set_policy present 0 '^ledger(\.tmp)?$' '{"max-length": 50, "queue-mode": "lazy"}'
	run ! sh recipe
	[[ $output == *"ledger.tmp would lose the policy's max-length" ]]
	drop ledger.tmp
	await 60 shows ledger 'queue-mode = lazy (policy)'
	replace '--queue-type quorum' '--queue-type quorum --max-length 60'
	run -0 sh recipe
	[[ $output == *'{"type":"quorum","policy":false}'*'"max-length":60'* ]]
	has_backlog ledger
}

@test "the policy for a queue fails beside one of a higher priority, displaces a lower one, and keeps the messages" {
	need_control ctl
	set_policy present 20 '^ledger' '{"max-length": 10}'
	take_replacement
	take 'rabbitmqctl set_policy'
	policies+=(ledger)
	replace 'rabbitmqctl set_policy -p /' "'$broker' ctl set_policy -p '$VHOST'"
	replace 'sleep 15' "timeout 60 sh -c 'until queue info ledger | grep -q \"= \$limit (policy)\"; do sleep 0.5; done'"
	limit=10 run -1 sh recipe
	[[ $output == *'policy        present'*'max-length = 10 (policy)'* ]]
	replace '--priority 10' '--priority 21'
	limit=100000 run -0 sh recipe
	[[ $output == *'policy        ledger'*'max-length = 100000 (policy)'* ]]
	limit=100000 fails_with rmq 'queue info'
	has_backlog ledger
}

@test "the test with a stand-in fails if the stand-in does not start, even beside the real service" {
	take 'rmq rpc-server -q prices'
	script checkout 'echo "{\"sku\": \"A17\"}" >requests.json'
	spawn service rpc-server -q prices -- cat
	fails_with rmq rpc-server
}

@test "moving the messages that match a glob can be repeated" {
	drop mail mail.parked
	printf 'invoice %s\n' m1 m3 | send -l -q mail
	take 'body~invoice'
	fails_with rmq queue
	sh recipe
	sh recipe
	[ "$(drain mail), $(drain mail.parked)" = 'invoice m1, invoice m3' ]
}

@test "forwarding the journal fails if journalctl does" {
	take 'journalctl -f'
	replace /usr/share/doc/rmq-tools "$docs/.."
	fails_with journalctl
}

@test "deleting queues by a glob fails if they cannot be listed, or if one is left" {
	need_control management
	take "rmq queue list 'tmp" reference/queue.md
	fails_with rmq 'queue list'
	send -q tmp.a kept
	queue declare tmp.b
	await 60 sh -c 'test "$(queue list "tmp.*" | wc -l)" = 2'
	run ! sh recipe
	[ "$(drain tmp.a)" = kept ]
}
