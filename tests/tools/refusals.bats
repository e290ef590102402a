#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# Slips that would lose or misplace a message are refused, their remedies work, and similar correct commands still do.
# The rows of a table are:
#
#	given COMMAND                           prepares each row below it, up to the next empty line
#	slip STATUS COMMAND :: TEXT :: EFFECT   gives that status and one line on standard error, which has that text
#	remedy COMMAND :: EFFECT                is the slip after following that line; it succeeds in silence
#	like COMMAND :: EFFECT                  is a correct command that looks like the slip; it succeeds in silence too
#
# EFFECT is the standard output, and then the contents of the queues A, B, hello and task_queue; "-" stands for nothing.
# Each row has an empty folder, those four empty queues, and the unused names $q and $x.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	for name in A B hello task_queue; do queue declare --queue-type classic $name; done
}

teardown() { end_spawned; }

# Helpers for the rows.

holding() { printf '%s\n' "$@" | send -q A -l; }                              # BODY...
bound() { exchange declare "$x" "$1" && queue bind A "$x" "${@:2}"; }         # TYPE BINDING...
taken() { receive -q "$1" --until-empty -J | jq -c "$2"; }                    # QUEUE FILTER
none() { expect -e "$x" --none -W 1 "$@"; }                                   # OPTION... -- COMMAND...
listen() { "$@" --idle-timeout 1ms || [ $? = 1 ]; }                           # COMMAND...

# For a refusal of one message, which a summary of the run follows.
first_line() { # COMMAND...
	local status=0
	"$@" 2>all || status=$?
	head -n 1 all >&2
	return "$status"
}

durability() { # EXCHANGE TYPE
	if peer exchange "$1" "$2" 2>/dev/null; then echo transient; else echo durable; fi
}

# Writes a configuration in which the context "here" is our broker, and the default one a missing virtual host.
configure() { # [LINE-OF-HERE]
	mkdir -p rmq-tools
	(umask 077 && printf '[default]\nurl = %s\n[here]\nurl = %s\n%s\n' "${AMQP_URL}_other" "$AMQP_URL" "${1:-}" \
		>rmq-tools/config)
}

configured() { env -u AMQP_URL XDG_CONFIG_HOME="$PWD" "$@"; } # [NAME=VALUE...] COMMAND...

# Starts a worker that holds the message of $q until the row ends.
hold() {
	queue declare --queue-type classic "$q" || return
	send -q "$q" held || return
	spawn holder worker -q "$q" -p 2 -- sh -c 'touch running; while [ -e running ]; do sleep 0.1; done'
	await 30 test -e running
}

# The runner.

# Empties the four queues, and prints their messages as " A: 1,2 B: 3".
take_contents() {
	receive -q A -q B -q hello -q task_queue --until-empty -F '%q\t%s\n' | LC_ALL=C sort -s -k 1,1 |
		awk -F '\t' '{ printf "%s%s", $1 == queue ? "," : " " $1 ": ", $2; queue = $1 }'
}

check_row() { # GIVEN STATUS COMMAND TEXT EFFECT
	local status=0 effect
	eval "$1" || return
	(eval "$3") >stdout 2>stderr || status=$?
	rm -f running
	effect=$(<stdout)
	effect=${effect//$'\n'/ }$(take_contents)
	effect=${effect# }
	printf 'status: %s\nsaid: %s\neffect: %s\n' "$status" "$(<stderr)" "${effect:=-}"
	[[ $status == "$2" && $effect == "$5" && $(<stderr) == *"$4"* ]] || return
	[ "$(wc -l <stderr)" -eq $((${#4} > 0)) ]
}

# Runs every row of the table on standard input, and shows those that fail.
check_table() {
	local - row kind command status text given=: number=0 failed=0
	set +T
	while IFS= read -r row; do
		kind=${row%% *} command=${row#* } status=0 text=
		case $kind in
		'') given=: && continue ;;
		'#') continue ;;
		given) given=$command && continue ;;
		slip) status=${command%% *} command=${command#* } text=${row#* :: } text=${text% :: *} ;;
		esac
		number=$((number + 1))
		export q=q$BATS_TEST_NUMBER.$number x=x$BATS_TEST_NUMBER.$number EMPTY=
		mkdir "$BATS_TEST_TMPDIR/$number" && cd "$BATS_TEST_TMPDIR/$number" || return
		check_row "$given" "$status" "${command%% :: *}" "$text" "${row##* :: }" </dev/null >../log 2>&1 3>&- && continue
		printf 'FAILED: %s\n' "$row"
		sed 's/^/    /' ../log
		take_contents >/dev/null
		failed=1
	done
	[ "$failed" -eq 0 ] && [ "$number" -gt 0 ]
}

# bats test_tags=core
@test "a sender refuses a misplaced option, a missing message, and a second source or destination" {
	check_table <<-'END'
		slip 64 send hi -q A :: '-q' is misplaced: put it before all other words, or put -- before them all to send it as text :: -
		remedy send -q A hi :: A: hi
		remedy send -- hi -q A :: hello: hi -q A
		slip 64 send -q A hi --password x :: '--password' is misplaced :: -
		slip 64 new_task tar -c -l x :: '-c' is misplaced :: -
		slip 64 rpc-call -W 1 hi -q A :: '-q' is misplaced :: -
		slip 64 send -q A {} -C application/json :: '-C' is misplaced :: -
		remedy send -q A -C application/json {} :: A: {}
		slip 64 send -q A hi -Hkey:secret :: '-H' is misplaced :: -
		slip 64 send -q A hi --contnet-type=x :: '--contnet-type' is misplaced :: -
		slip 64 send -q A hi -- -v :: '-v' is misplaced :: -
		slip 64 rpc-call -W 1 -q A - -l :: '-l' is misplaced :: -
		slip 0 send -q A failed: '--port=80 is busy' :: warning: '--port' is not read as an option :: A: failed: --port=80 is busy
		like send -q A -- gzip -q f :: A: gzip -q f
		like send -q A -b -q :: A: -q
		like send -q A add -5 - -- --- '-x y' :: A: add -5 - -- --- -x y

		given bound direct error
		slip 64 emit_log_direct -e $x error hi --routing-key k :: '--routing-key' is misplaced :: -
		slip 0 emit_log_direct -e $x error failed: tar -c -f x :: warning: '-f' is not read as an option :: A: failed: tar -c -f x
		slip 0 emit_log_direct -e $x error rsync -l failed <<<unread :: warning: '-l' is not read as an option: options go before all other words :: A: rsync -l failed
		slip 64 emit_log_direct -e $x error -l <<<piped :: '-l' is misplaced :: -
		slip 64 emit_log_direct -e $x error -0 <<<piped :: '-0' is misplaced :: -
		slip 64 emit_log_direct -e $x error -t backup -l <<<piped :: '-l' is misplaced :: -
		slip 64 emit_log_direct -e $x error -lf app.log :: '-l' is misplaced :: -
		slip 64 emit_log -e $x error -l <<<piped :: '-l' is misplaced :: -
		remedy emit_log_direct -e $x -l error <<<piped :: A: piped
		remedy emit_log_direct -e $x -- error -l :: A: -l
		like emit_log_direct -e $x error -- disk full :: A: disk full
		like emit_log_direct -e $x error -- -l -- -q :: A: -l -- -q
		like emit_log_direct -e $x -- error -- disk full :: A: -- disk full
		like emit_log_direct -e $x error failed: rm -r x :: A: failed: rm -r x
		slip 64 emit_log_direct -e $x error $EMPTY :: nothing to send :: -

		slip 64 send -q A $EMPTY :: nothing to send: give a message, or - to read standard input; is a variable empty? :: -
		slip 64 send -r A :: nothing to send :: -
		slip 64 new_task -q A :: nothing to send :: -
		slip 64 rpc-call -W 1 -q A :: nothing to send :: -
		remedy printf hi | send -q A - :: A: hi
		like send :: hello: Hello World!
		like new_task :: task_queue: Hello World!
		like send -q A "" && taken A .payload :: ""

		given printf 1 >a && printf 2 >b
		slip 64 send -q A -f a -f b :: --file takes one value, but is given both 'a' and 'b' :: -
		remedy send -q A -f a && send -q A -f b :: A: 1,2
		slip 64 send -q A -b 1 -b 2 :: --body takes one value :: -
		slip 64 send -q A -q B hi :: --queue takes one value :: -
		slip 64 new_task -q A -q B hi :: --queue takes one value :: -
		slip 64 send -r A -r B hi :: --routing-key takes one value :: -
		slip 64 emit_log -e $x -e logs hi :: --exchange takes one value :: -
		slip 64 rpc-call -W 1 -q A -q B hi :: --queue takes one value :: -
		slip 64 rpc-call -W 1 -q A -f a -f b :: --file takes one value :: -
		like send -q A -q A -f a -f a :: A: 1
		like send -q A --priority 1 --priority 2 hi && taken A .properties.priority :: 2

		slip 64 rmq publish routing_key=A payload=hi :: needs a destination: -q QUEUE, or -e EXCHANGE -r KEY :: -
		remedy rmq publish -q A hi :: A: hi
		like rmq send routing_key=A :: hello: routing_key=A
	END
}

@test "a time to live needs a unit, and a written envelope is persistent" {
	check_table <<-'END'
		slip 64 send -q A --expiration 3600 hi :: needs a unit, as in 500ms or 30s :: -
		remedy send -q A --expiration 3600s hi && taken A .properties.expiration :: "3600000"
		like send -q A --expiration 0 hi :: -
		slip 64 queue declare $q --message-ttl 60000 :: needs a unit :: -
		slip 64 queue declare $q --expires 60000 :: needs a unit :: -
		remedy queue declare $q --message-ttl 60s && declare_queue $q '{"x-message-ttl": 60000}' :: -
		like queue declare $q --arg x-message-ttl=60000 && declare_queue $q '{"x-message-ttl": 60000}' :: -

		given holding 1 && receive -q A -c 1 -J | jq -c '.properties = {}' >saved
		like send -J -q A <<<'{"payload":"1","properties":{"priority":1}}' && taken A .properties.delivery_mode :: 2
		like send -J --restore <<<'{"queue":"A","payload":"1","properties":{}}' && taken A .properties.delivery_mode :: 2
		like send -J -q A <<<'{"payload":"1","properties":{"delivery_mode":1}}' && taken A .properties.delivery_mode :: 1
		like send -J -q A --transient <<<'{"payload":"1","properties":{}}' && taken A .properties.delivery_mode :: 1
		like send -J <saved && taken A .properties :: {}
		like jq -c 'del(.queue, .delivery_tag)' saved | send -J && taken A .properties :: {}
		like send -J -p <saved && taken A .properties :: {"delivery_mode":2}
	END
}

@test "a run that is meant to keep lines requires a route, and creates a durable exchange" {
	check_table <<-'END'
		given bound topic error && printf '1\n2\n' >lines && printf 'error:1\ninfo:2\nerror:3\n' >keyed
		slip 67 emit_log_topic -e $x --spool spool info hi :: no queue :: -
		remedy queue bind A $x info && emit_log_topic -e $x --spool spool info hi :: A: hi
		like emit_log_topic -e $x --spool spool --require-route=no info hi :: -
		slip 67 first_line emit_log_topic -e $x -l -f lines --checkpoint state info :: no queue :: -
		remedy emit_log_topic -e $x -l -f lines --checkpoint state info 2>/dev/null || queue bind A $x info && emit_log_topic -e $x -l -f lines --checkpoint state info :: A: 1,2
		slip 0 emit_log_topic -e $x -K : -f keyed --checkpoint state :: warning: :: A: 1,3
		slip 0 emit_log_topic -e $x -l -f lines --follow=once info :: warning: :: -
		slip 0 emit_log_topic -e $x info hi :: warning: :: -

		given echo 1 >lines
		like receive-logs -e $x -q A --until-empty && durability $x fanout :: durable
		like receive_logs_topic -e $x -q A --until-empty '#' && durability $x topic :: durable
		like worker -e $x -q A --until-empty true && durability $x fanout :: durable
		like emit_log -e $x --spool spool --require-route=no hi && durability $x fanout :: durable
		like emit_log -e $x -l -f lines --checkpoint state --require-route=no && durability $x fanout :: durable
		like listen receive-logs -e $x && durability $x fanout :: transient
		like listen receive-logs -e $x -x -q $q && durability $x fanout :: transient
		like emit_log -e $x --require-route=no hi && durability $x fanout :: transient
		like emit_log -e $x --declare=strict --spool spool --require-route=no hi && durability $x fanout :: transient
		like emit_log --spool spool --require-route=no hi && durability logs fanout :: transient
		like emit_log_topic -e topic_logs --spool spool --require-route=no a hi && durability topic_logs topic :: transient
		like receive_logs_direct -e direct_logs -q $q --until-empty a 2>/dev/null && durability direct_logs direct :: transient
		like peer exchange $x fanout && queue bind A $x 2>/dev/null && emit_log -e $x --spool spool hi :: A: hi
		like receive-logs -e $x -q A --until-empty && emit_log -e $x hi :: A: hi
	END
}

@test "the broker is never guessed" {
	[ -n "$VHOST" ] || skip "no virtual host of our own"
	check_table <<-'END'
		given holding 1 && configure
		slip 64 rmq --context "$EMPTY" queue purge A :: needs a value; is a variable empty? :: A: 1
		slip 64 rmq queue purge --server "$EMPTY" A :: needs a value; is a variable empty? :: A: 1
		remedy configured rmq --context here queue purge A :: 1
		slip 78 XDG_CONFIG_HOME=$PWD AMQP_CONTEXT=here queue purge A :: cannot choose a broker: both AMQP_URL and AMQP_CONTEXT are set; unset the one that you do not mean :: A: 1
		slip 78 configured RABBITMQ_URL=$AMQP_URL AMQP_CONTEXT=here queue purge A :: both RABBITMQ_URL and AMQP_CONTEXT :: A: 1
		remedy configured AMQP_CONTEXT=here queue purge A :: 1
		like AMQP_CONTEXT= queue purge A :: 1
		like XDG_CONFIG_HOME=$PWD AMQP_CONTEXT=default queue purge --context here A :: 1
		like configured AMQP_CONTEXT=here expect -q B -W 60 -- send -q B 2 >/dev/null :: A: 1 B: 2
		like configured AMQP_CONTEXT=here worker -q A -c 1 --pass-url -- send -q B - :: B: 1
		slip 0 configure 'server =' && configured queue purge --context here A :: warning: --server is empty, so it is ignored :: 1

		given holding 1 && configure
		slip 0 configured worker --context here -q A -c 1 -- sh -c 'send -q B -; echo $?' :: in a job whose worker uses :: 78
		slip 0 configured worker --context here -q A -c 1 -- sh -c 'send -q B -; echo $?' :: ; start the worker with --pass-url, or name a broker :: 78
		remedy configured worker --context here --pass-url -q A -c 1 -- send -q B - :: B: 1
		remedy configured worker --context here -q A -c 1 -- send --context here -q B - :: B: 1
	END
}

@test "a worker refuses to start if its failed jobs would run for ever" {
	check_table <<-'END'
		given holding job
		slip 67 worker -q A -c 1 --attempts 1 --dead-letter queue:$q cat :: cannot limit the attempts of jobs :: A: job
		slip 64 worker -q A -c 1 --attempts 1 --dead-letter queue:A cat :: names the work queue :: A: job
		like worker -q A -c 1 --attempts 1 --dead-letter queue:B cat :: job
		slip 64 worker -q A -c 1 --dead-letter broker cat :: give --attempts 1, or use :: A: job
		remedy worker -q A -c 1 --dead-letter broker --attempts 1 --management-url none cat :: job
	END
}

@test "a worker refuses a command that would acknowledge its jobs undone" {
	check_table <<-'END'
		given holding a.txt && mkdir out && touch a.txt out/a.txt out/b.txt
		slip 64 worker -q A -c 1 $EMPTY :: without a command, the messages of queue 'A' would be deleted unprocessed; add -- COMMAND :: A: a.txt
		slip 64 worker -q task_queue -q A -c 1 :: the messages of queue 'A' :: A: a.txt
		remedy worker -q A -c 1 -- cat :: a.txt
		like new_task job && worker -c 1 :: A: a.txt
		like new_task job && worker -q task_queue -c 1 :: A: a.txt
		like listen worker -e amq.fanout :: A: a.txt
		slip 64 worker -x -q A -c 1 :: the messages of queue 'A' :: A: a.txt
		slip 64 worker -q A -c 1 -- rm -f {} :: {} is not replaced: put '-I {}' before the command, or to pass it as text, run the command with sh -c :: A: a.txt
		slip 64 worker -q A -c 1 -- rm -f out/{} :: {} is not replaced :: A: a.txt
		like worker -q A -c 1 -- echo --data={} '{"a":{}}' :: --data={} {"a":{}}
		slip 64 worker -q A -c 1 -I {} -- sh -c "$EMPTY" sh {} :: the shell's script is empty, so every job would be acknowledged undone :: A: a.txt
		like worker -q A -c 1 -- sh -c 'cat' "$EMPTY" :: a.txt
		remedy worker -q A -c 1 -I {} -- rm -f {} && [ ! -e a.txt ] :: -
		remedy worker -q A -c 1 -- sh -c 'echo {}' :: {}
		like worker -q A -c 1 -- xargs -I {} echo {} :: a.txt
		like worker -q A -c 1 -- jq -cn {} :: {}
		slip 64 worker -q A -c 1 -I {} -- cp {} {.}.bam :: {.} is not replaced; to pass it as text, give -I another string, or else use a form such as: -I {} -- sh -c 'cp "$1" "${1%.*}.bam"' sh {} :: A: a.txt
		slip 64 worker -q A -c 1 -I {} -- cp {} out/{/} :: {/} is not replaced :: A: a.txt
		remedy worker -q A -c 1 -I {} -- sh -c 'cp "$1" "${1%.*}.bam"' sh {} && ls *.bam :: a.bam
		remedy worker -q A -c 1 -I @ -- echo @ {.} :: a.txt {.}
		like worker -q A -c 1 -I {} -- echo {{.}} {} :: {{.}} a.txt
		slip 64 worker -q A -c 1 -I {} -- sh -c 'rm -rf "out/$1"' {} :: the script's $1 would be empty, because it is the second word after the script; use a form such as: -I '{}' -- sh -c 'echo "$1"' sh '{}' :: A: a.txt
		slip 64 worker -q A -c 1 -I {} -- bash -ec 'rm -f -- "$@"' {} :: the script's $1 would be empty :: A: a.txt
		remedy worker -q A -c 1 -I {} -- sh -c 'rm -rf "out/$1"' sh {} && ls out :: b.txt
		like worker -q A -c 1 -I {} -- sh -c 'echo "$0" | awk "{ print \$1 }"' {} :: a.txt
		like worker -q A -c 1 -- sh -c "awk '{ print \$1 }'" :: a.txt
	END
}

@test "move does not overwrite a value by which the user may mean to select" {
	check_table <<-'END'
		given send -q A -H tenant=zed --message-id m1 --app-id shop z
		slip 65 first_line move -H tenant=acme A B :: 'tenant' already has another value; select by it with --filter, or replace it by adding --unset tenant :: A: z
		remedy move --filter tenant=acme A B :: A: z
		remedy move -H tenant=acme --unset tenant A B && taken B .properties.headers.tenant :: "acme"
		like move -H tenant=acme --filter tenant=zed A B && taken B .properties.headers.tenant :: "acme"
		like move -H tenant=acme --judge true A B && taken B .properties.headers.tenant :: "acme"
		like move -H tenant=zed -H replayed=1 --app-id shop --message-type t A B :: B: z
		slip 65 first_line move --app-id web A B :: by adding --unset app_id :: A: z
		remedy move --app-id web --unset app_id A B && taken B .properties.app_id :: "web"
		slip 64 move --message-id m2 A B :: --message-id would give every message that id; to select one, use --filter message_id=m2 :: A: z
		remedy move --filter message_id=m2 A B :: A: z
		like move -c 1 --message-id m2 --unset message_id A B && taken B .properties.message_id :: "m2"
		like move --message-id auto A B && taken B '.properties.message_id | length' :: 36
	END
}

# bats test_tags=slow,timing
@test "expect refuses what would pass a test by mistake" {
	check_table <<-'END'
		given exchange declare $x topic
		slip 64 none --filter 'body~^err' -- send -e $x error :: could pass the test by mistake, because '^err' looks like a regular expression: write --filter 'FIELD matches REGEX' :: -
		remedy none --filter 'body matches ^err' -- send -e $x error &>/dev/null; echo $? :: 1
		slip 64 none --grep '*err*' -- send -e $x error :: looks like a glob: write --filter 'body~GLOB' :: -
		slip 64 none --filter 'body~err' -- send -e $x error :: looks like a part of the body: write --filter 'body~*TEXT*' :: -
		remedy none --filter 'body~*err*' -- send -e $x error &>/dev/null; echo $? :: 1
		slip 64 none --filter 'body~*A*|*B*' -- send -e $x B :: looks like a list: write --filter 'FIELD matches A|B' :: -
		remedy none --filter 'body matches A|B' -- send -e $x B &>/dev/null; echo $? :: 1
		slip 64 none --grep '[A]|B' -- send -e $x B :: only if the field itself can have that value, write --filter 'body matches \QTEXT\E' :: -
		remedy none --filter 'body matches \Q[A]|B\E' -- send -e $x 'an [A]|B' &>/dev/null; echo $? :: 1
		like none --filter 'body~"*A|B*"' -- send -e $x B :: -
		like none --grep '$5, 2^3' -- send -e $x B :: -
		like expect -e $x -W 60 --grep 'A|B' -- send -e $x 'A|B' :: -
		slip 64 expect -e $x -W 60 --filter 'env!=prod,test' -- send -e $x -H env=prod 1 :: write --filter '!FIELD in A,B' :: -
		slip 64 none -- $EMPTY :: there is no command after --; is a variable empty? :: -
		like none :: -
		slip 64 none -r "$EMPTY" -- send -e $x -r a 1 :: a routing key is empty; if that is meant, add --filter 'routing_key=""' :: -
		remedy none -r '' --filter 'routing_key=""' -- send -e $x 1 &>/dev/null; echo $? :: 1
		slip 64 none -r a,b -- send -e $x -r b 1 :: 'a,b' looks like a list: repeat -r for each key, or if it is one key, add --filter routing_key :: -
		remedy none -r a -r b -- send -e $x -r b 1 &>/dev/null; echo $? :: 1
		remedy none -r a,b --filter routing_key -- send -e $x -r a,b 1 &>/dev/null; echo $? :: 1
		slip 64 expect -e $x -W 1 send -e $x 1 --none :: '--none' is misplaced: put it before the command, or put -- there to give it to the command :: -
		remedy none -- true --grep x :: -
		like none true -q -e :: -

		given exchange declare $x topic && echo error | bzip2 >packed && echo fine | gzip >readable
		slip 1 first_line none --grep error -- send -e $x -f packed :: the body is compressed with bzip2, so its text cannot be tested; replace the condition with a --judge :: -
		slip 1 first_line none --body error -- send -e $x -f packed :: the body is compressed with bzip2 :: -
		remedy none --judge 'bzgrep -q fatal' -- send -e $x -f packed :: -
		like none --grep error -- send -e $x -f readable :: -
		like none --grep error -H kind=text -- send -e $x -H kind=archive -f packed :: -
	END
}

@test "delete refuses a pattern, and a queue with messages, even if a client may hold them" {
	check_table <<-'END'
		given queue declare $q.1 && exchange declare $x.1 topic
		slip 67 queue delete "$q.*" :: there is none, and delete takes no pattern; to delete every match, run: rmq queue list ' :: -
		slip 67 exchange delete "$x.*" :: .*' | cut -f 1 | xargs -r -d '\n' -n 1 rmq exchange delete -- :: -
		slip 67 queue delete --force --if-unused "$q.*" :: rmq queue delete --force --if-unused -- :: -
		slip 67 exchange delete --if-unused "$x.*" :: rmq exchange delete --if-unused -- :: -
		slip 64 queue delete --if-empty "$EMPTY" :: a queue needs a name :: -
		like queue declare "$q.*" && queue delete "$q.*" && depth $q.1 :: 0
		like queue delete $q.missing && exchange delete $x.missing :: -
		slip 64 sandbox --prune 6 :: needs a unit, as in 30min, 6h or 2d :: -
		slip 64 sandbox --prune 6M :: needs a unit :: -
		slip 64 sandbox --prune 6h -- $EMPTY :: there is no command after -- :: -

		given queue declare $q && send -q $q kept
		slip 78 queue delete $q :: it holds 1 message; --force deletes it with its messages :: -
		remedy queue delete --force $q && ! depth $q 2>/dev/null :: -
		like receive -q $q -c 1 && queue delete $q && ! depth $q 2>/dev/null :: kept

		given hold
		slip 78 queue delete --management-url http://127.0.0.1:1 $q :: its consumers may hold messages, and the management API gave no current count; stop them first :: -
		slip 78 queue delete --management-url nonsense $q :: its consumers may hold messages :: -
		remedy rm running && kill $holder_pid && await_consumers 30 0 $q && queue delete --management-url nonsense $q && ! depth $q 2>/dev/null :: -
	END
}

@test "with the management API, delete counts held messages and follows a listing, and sandbox prunes" {
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL no_proxy='*'
	check_table <<-'END'
		given hold
		slip 78 queue delete $q :: a client holds 1 of its messages; wait for that with 'queue wait --done' :: -
		remedy rm running && queue wait --done -W 60 $q && queue delete $q && ! depth $q 2>/dev/null :: -

		given queue declare $q.1 && exchange declare $x.1 topic
		remedy rmq queue list "$q.*" | cut -f 1 | xargs -r -d '\n' -n 1 rmq queue delete -- && ! depth $q.1 2>/dev/null :: -
		remedy rmq exchange list "$x.*" | cut -f 1 | xargs -r -d '\n' -n 1 rmq exchange delete -- && ! exchange stat $x.1 2>/dev/null :: -
		remedy sandbox -- sh -c 'sandbox --prune 1000d && send -q A 1 && receive -q A -c 1' :: 1

		given configure "management-url = $AMQP_MANAGEMENT_URL"
		like configured AMQP_CONTEXT=here sandbox -- sh -c 'send -q A 1 && receive -q A -c 1' :: 1
	END
}

@test "a binding neither ignores a header nor starves an alternate exchange" {
	check_table <<-'END'
		given exchange declare $x headers
		slip 64 trap 'send -e $x --require-route=no 1' EXIT; queue bind A $x --arg x-region=eu :: the broker would ignore the header 'x-region'; names that begin with x- need --match=all-with-x :: -
		slip 64 exchange bind amq.fanout $x --match any --arg x-region=eu :: need --match=any-with-x :: -
		slip 64 receive_logs_headers -e $x -W 1 x-region=eu :: need --match=all-with-x :: -
		remedy queue bind A $x --arg x-region=eu --match=all-with-x && send -e $x -H x-region=eu 1 && send -e $x --require-route=no -H x-region=us 2 :: A: 1
		slip 64 queue bind A $x region=eu :: a headers exchange ignores the key, and would pass on every message; write --arg region=eu :: -
		like queue bind A $x --arg region=eu && send -e $x -H region=eu 1 :: A: 1

		like bound direct a=b && send -e $x -r a=b 1 :: A: 1
		like bound direct key --arg x-note=1 && send -e $x -r key 1 :: A: 1

		given exchange declare $x.rest fanout && queue bind B $x.rest && exchange declare --alternate-exchange $x.rest $x topic
		slip 78 receive -e $x -W 60 :: its alternate exchange would get none; name the routing keys, or insist with -r '#' :: -
		slip 78 receive_logs_topic -e $x -W 60 :: cannot take every message of exchange :: -
		slip 78 worker -e $x -W 60 cat :: cannot take every message of exchange :: -
		slip 0 listen receive -e $x -r '#' :: warning: exchange :: -
		slip 0 listen receive -e $x -r a.b :: has an alternate exchange :: -

		given exchange declare --alternate-exchange amq.fanout $x headers
		slip 78 receive -e $x -W 60 :: use receive-logs with operands such as NAME=VALUE, or insist there with --match=all :: -
		slip 78 receive-logs -e $x -q A --until-empty :: cannot take every message of exchange :: -
		slip 0 listen receive-logs -e $x --match=all :: has an alternate exchange :: -

		like exchange declare $x topic && listen receive -e $x :: -
		like listen receive_logs_topic -e $x && durability $x topic :: transient
	END
}
