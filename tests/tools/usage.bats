# SPDX-License-Identifier: MIT
# What is said of wrong options and operands: one line that names what was expected, and 64. No broker is asked.

bats_require_minimum_version 1.5.0
load ../broker

@test "each wrong option or operand has its message" {
	export AMQP_URL=amqp://127.0.0.1:1
	cd "$BATS_TEST_TMPDIR"
	echo x >input
	while IFS='|' read -r words expected; do
		eval "run $words" </dev/null
		[ "$status" -eq 64 ] && [ "${#lines[@]}" -eq 1 ] && [[ $output == "${words%% *}"*": $expected"* ]] && continue
		echo "$words: $status, $output, not: $expected"
		return 1
	done <<-'END'
		send --password=x x|--password: other users can read the command line; use AMQP_URL, --password-file or --ask-password
		send --password-command=' ' x|--password-command= : not a command
		send --server=a/b x|cannot use --server: it is not HOST or HOST:PORT
		send --server=a:b x|cannot use --server: port is not a number between 1 and 65535
		send --sasl=external x|cannot log in by certificate: that needs an amqps:// URL
		send -H =x x|-H =x: has no name
		send -H "$(printf %0256d 0)=x" x|name too long: at most 255 bytes
		send --ttl=5 x|--ttl=5: needs a unit, as in 500ms or 30s
		send --confirm x|unknown option --confirm: the broker confirms every message
		send --mandatory x|unknown option --mandatory: use --require-route
		send --delay 98d x|--delay=98d: must be 0 to 97d
		send --at soon x|--at=soon: not a time (17:30, 2027-01-31, "2027-01-31 17:30")
		send --at 2027-02-30 x|--at=2027-02-30: not a time
		send --at 17:30:00Z x|--at=17:30:00Z: not a time
		send --at 2020-01-31T17:30 x|--at=2020-01-31T17:30: that time is in the past
		send --at 9999-01-31 x|--at=9999-01-31: more than 97 days from now
		send -J --delay 1|--delay and --at need one destination: --queue, or --exchange and --routing-key
		send -x --delay 1 x|--exclusive cannot be combined with --delay or --at: the queue is deleted at exit
		send --spool=. -x x|--exclusive cannot be combined with --spool: the queue is deleted at exit
		send --spool=. --delay 1 x|--spool cannot be combined with --delay or --at
		send -q "$(printf %0200d 0)" --delay 1 x|the name of the destination is too long for --delay and --at
		send -e a -r '#' --delay 1 x|--delay and --at cannot send to a name with * or #, nor to an exchange with / in its name
		emit-log -p loud x|-p loud: not a severity (error, kern.critical)
		emit-log --prio-prefix x|--prio-prefix needs -l
		emit-log -J -i|--json cannot be combined with --severity, --id or --prio-prefix
		receive -W 0|-W 0: must be 1ms or more
		worker -W 0 true|-W 0: must be 1ms or more
		move -W 0 a b|-W 0: must be 1ms or more
		receive --auto-ack|unknown option --auto-ack: use --no-ack
		receive -F json|--format=json would print only that text; use %s for the body, or -J for JSON
		worker --concurrency=4 true|unknown option --concurrency: use --jobs
		worker --retries=4 true|unknown option --retries: use --attempts, which also counts the first run
		worker --dlq=a true|unknown option --dlq: use --dead-letter=queue:NAME
		worker --dead-letter=a true|must be broker or queue:NAME
		queue declare --ttl=5 a|unknown option --ttl: use --message-ttl with a unit, as in --message-ttl 60s
		queue declare --dlx=a b|unknown option --dlx: use --dead-letter-exchange
		send --arg n:bool=2 x|'2' is neither true nor false
		send --arg n:int8=200 x|'200' is not an integer from -128 to 127
		send --arg n:uint64=-1 x|'-1' is not an integer from 0 to 18446744073709551615
		send --arg n:timestamp=soon x|'soon' is neither seconds since 1970 nor a date like 2026-11-23T07:00:00Z
		send --arg n:double=1e999 x|'1e999' is not a number, or too large
		send --arg n:void=x x|the type void takes no value
		send --rate=fast x|--rate=fast: not a rate (100, 0.5, 100/s)
		send -J --pace=fast|--pace=fast: not a pace (1x, 10x, 0.5x)
		send -J --pace=0|--pace=0: not a pace (1x, 10x, 0.5x)
		send -l --pace=1x|--pace needs --json: only envelopes say when they were received
		receive --timestamps --raw|--timestamps needs --json or the default format
		receive --timestamps -F %s|--timestamps needs --json or the default format
		receive-logs --timestamps --syslog|--timestamps needs --json or the default format
		receive -r a|--routing-key needs --exchange
		receive -e a -q b|--exchange and --queue exclude each other; receive-logs takes both
		receive -e a --peek|--exchange gets only new messages; --peek, --until-empty and stream options need a queue
		receive -e a --until-empty|--exchange gets only new messages
		receive -e a --offset first|--exchange gets only new messages
		receive -e a b.c|takes no operands: for routing keys use -r b.c
		receive a amqp://u:secret@b|takes no operands: for a broker's URL use -u (see
		receive -e '' -r a|the default exchange takes no bindings
		receive-logs -r a|a fanout exchange ignores keys such as 'a'
		receive-logs --type=headers -r a=b|a headers exchange ignores -r; use receive-logs with operands such as NAME=VALUE
		emit-log -r a b|-r needs a direct or topic exchange, but 'logs' takes no keys; --type=topic sends to 'topic_logs' instead
		receive -q a -q b --checkpoint=state|--checkpoint needs exactly one stream; name it with --queue
		receive-logs --checkpoint=state|--checkpoint needs exactly one stream; name it with --queue
		receive --peek --checkpoint=state|--checkpoint and --peek exclude each other
		receive --no-ack --checkpoint=state|--no-ack cannot be used with a stream, which needs acknowledgements
		send --max-message=4z x|--max-message=4z: not a size (4096, 64k, 1.5M)
		send -D ab x|-D ab: not one byte (a character, \n, \t, \0 or \xNN)
		send -e x -K ab|-K ab: not one byte (a character, \n, \t, \0 or \xNN)
		send --dry-run x|unknown option --dry-run: 'rmq exchange route EXCHANGE KEY' shows which queues a message would reach
		send -K :|--key-delimiter needs --exchange
		send -K : -q x|--key-delimiter needs --exchange
		send -K : -e x -J|--key-delimiter cannot be combined with --json
		send -K : -e x -r k --delay 1|--key-delimiter cannot be combined with --delay or --at
		send -K : -e x --spool saved|--spool needs a single message, given as operands, as - for standard input or as -f FILE
		send -K : -e x -D :|--key-delimiter must differ from the delimiter between messages
		send -K : -e x a:b|a message given as operands cannot be combined with --key-delimiter
		work-publish -K :|unknown option -K
		emit-log -e x -K :|--key-delimiter needs a direct or topic exchange; add --type=direct or --type=topic
		emit-log-headers -K : a=b|--key-delimiter needs a direct or topic exchange (see
		emit-log-topic -K : -J|--key-delimiter cannot be combined with --json
		emit-log-topic -K : --prio-prefix|--key-delimiter cannot be combined with --severity or --prio-prefix
		emit-log-direct -K : -p error|--key-delimiter cannot be combined with --severity or --prio-prefix
		send --checkpoint state x|--checkpoint needs --file with a regular file, and one of -l, -0, -D or -J
		send -l -f input --reject-file input|--reject-file is the input itself
		receive-logs --match=any|--match needs --type=headers
		receive-logs -e ''|the default exchange takes no bindings; use receive -q QUEUE
		move|needs the name of a queue to take messages from
		move a a|the source and the target are the same queue
		move --to-origin=there a|must be queue or exchange
		move --filter "$(printf %0256d 0)=x" a b|too long: at most 255 bytes
		move --filter =x a b|--filter==x: has no name
		move --unset exchange a b|--unset=exchange: not a header or property
		move --discard a b|needs one target: a queue, --exchange, --routing-key-from, --to-origin or --discard
		move --discard= a|--discard=: needs the name of a file
		move --discard --target-url amqp://b a|--discard publishes nothing, so it cannot be combined with --target-url
		move --discard -H a=b a|--discard publishes nothing, so it cannot be combined with --header; to select messages, use --filter NAME=VALUE
		move --discard --message-id m2 a|--discard publishes nothing, so it cannot be combined with --message-id; to select messages, use --filter message_id=m2
		move --discard --priority 0 a|--discard publishes nothing, so it cannot be combined with --priority; to select messages, use --filter priority=0
		move --discard -r k a|--discard publishes nothing, so it cannot be combined with --routing-key; to select messages, use --filter routing_key=k
		move --discard --unset type a|--discard publishes nothing, so it cannot be combined with --unset
		receive --filter a=b|--filter would delete the other messages; add --peek (on a stream, --offset), or move the matches into a file: move --discard=FILE --filter a=b QUEUE
		receive-logs -q a --filter a=b|--filter would delete the other messages; use receive --peek -q QUEUE (on a stream, --offset)
		queue|needs a command: declare, bind, unbind, delete, purge, list, stat, info, check or wait
		queue --if-empty delete a|the command delete goes first, before all options
		queue add a|there is no command 'add': use declare
		queue clear a|there is no command 'clear': use purge
		queue show a|there is no command 'show': use stat
		queue get a|there is no command 'get': use receive
		queue peek a|there is no command 'peek': use receive --peek -q QUEUE, with --long for headers and errors
		queue dump a|there is no command 'dump': use receive -q QUEUE --peek --until-empty -J > FILE
		queue restore a|there is no command 'restore': use send -J --restore -q QUEUE -f FILE
		queue requeue a|there is no command 'requeue': use move --to-origin QUEUE
		queue purge a --filter b|purge takes all messages; use move --discard in place of queue purge
		queue purge a --grep b|purge takes all messages; use move --discard in place of queue purge
		queue replay a|there is no command 'replay': use move --to-origin QUEUE
		receive --reject|unknown option --reject: use worker -q QUEUE -c 1 --exit-map 1=reject -- false
		receive --peek -H a=b|unknown option -H: use --filter NAME=VALUE
		receive-logs --header a=b|unknown option --header: use --filter NAME=VALUE
		receive --grep=|--grep=: must not be empty
		receive --body-json a=1|--body-json=a=1: needs PATH=VALUE
		move --discard --grep a b|--discard takes neither --grep nor --body-json; use --filter 'body~*a*' (see
		move --discard --grep é b|--discard takes neither --grep nor --body-json; use --filter 'body~*é*' (see
		move --discard --grep $'a\tb' b|--discard takes neither --grep nor --body-json; use --filter EXPR (see
		move --discard --dry-run --body-json .a=1 b|--discard takes neither --grep nor --body-json; use --filter .a=1 (see
		worker --retry-delay=1s,5000|--retry-delay=1s,5000: needs a unit
		worker --backoff 1|unknown option --backoff: use --delays
		queue publish a|there is no command 'publish': use send, or send --exchange
		queue move a|there is no command 'move': use move, a program of its own
		queue bind --match=any a amq.headers|--match needs headers to match; add --arg NAME=VALUE
		queue bind a ''|the default exchange takes no bindings; it routes to every queue by name
		queue stat --print=unacked a|--print=unacked: must be ready or consumers
		queue stat --print=ready -J a|--print cannot be combined with --json or --watch
		queue stat --watch --print=consumers a|--print cannot be combined with --json or --watch
		queue wait --empty --messages=1 a|--empty and --messages exclude each other
		exchange|needs a command: declare, bind, unbind, delete, list, route or stat
		exchange route|needs EXCHANGE [KEY]
		exchange route -H a b|needs NAME=VALUE
		exchange route -r a b|unknown option -r: the key is the operand after the exchange
		exchange route -e a b|unknown option -e: the exchange's name is an operand
		exchange rm a|there is no command 'rm': use delete
		exchange publish a|there is no command 'publish': use send, or send --exchange
		exchange declare a|needs a type: direct, fanout, topic, headers, or one of a plugin
		exchange declare --type=topic a direct|--type=topic contradicts the operand 'direct'
		exchange declare '' topic|an exchange needs a name; the default exchange always exists and cannot be changed
		exchange declare a topic b|unexpected operand 'b'
		exchange bind a|needs DEST SOURCE [KEY]
		exchange bind a ''|an exchange needs a name
		exchange bind --match=any a amq.headers|--match needs headers to match; add --arg NAME=VALUE
		exchange stat a ''|an exchange needs a name
		expect true|needs either an exchange or a queue: -e NAME or -q NAME
		expect -q '' true|a queue needs a name
		expect -e '' true|cannot watch the default exchange; watch the queue with -q NAME
		expect -e a --body-json total=1 true|--body-json=total=1: needs PATH=VALUE, with a path like .items[0].id
		expect -e a --body-json .a=$'\xff' true|--body-json=.a=\377: neither JSON nor UTF-8
		expect -e a --judge ' ' true|--judge= : not a command
		expect -e a --tap=0 true|--tap=0: must be 1 to 2147483647
		worker --exit-map=0 true|needs STATUS=ACTION
		worker --exit-map=256=ack true|STATUS must be 0 to 255
		worker --delays="$(seq -s, 99)" true|too many delays
		worker --batch=0 true|--batch=0: must be 1 to 10000
		worker --batch=5,x true|--batch=5,x: not a time (5, 500ms, 2m)
		worker --batch=5|--batch needs a command
		worker --once=a|--once needs a command
		worker --once=a --reply true|--once and --reply exclude each other
		worker --batch=5 -p 4 true|--prefetch must be at least as large as --batch, for each queue
		worker -q a -q b --batch=5 -p 9 true|--prefetch must be at least as large as --batch, for each queue
		worker --order-by=customer true|--order-by=customer: the field must be a path like .id, a property, body or header:NAME
		worker --order-by=header: true|--order-by=header:: has no name
		worker --order-by=routing-key --exit-map=9=reject-requeue true|--order-by cannot be combined with an --exit-map that requeues
		worker --order-by=routing-key --batch=2 true|--order-by and --batch exclude each other
		worker --order-by=routing-key -c 2 true|--order-by and --count exclude each other
		worker --order-by=routing-key --retry-type=native true|--order-by and --retry-type=native exclude each other
		worker --fleet= true|--fleet=: must have 1 to 249 bytes
		fleet|needs the name of a fleet, as given to worker --fleet
		fleet ''|the name of a fleet must have 1 to 249 bytes
		fleet pause prod|the name of the fleet goes first: prod pause
		fleet prod pasue|there is no command 'pasue', did you mean pause?
		fleet prod stop|there is no command 'stop': list, pause, resume or drain
		fleet prod drain now|unexpected operand 'now'
		fleet --watch prod drain|--watch works only with list
		fleet --select web1 prod|--select=web1: must be host=, pid=, queue=, state= or health=, with a name or pattern
		worker --setup orders|--setup runs no command: for queue 'orders' use -q orders
		worker --setup -x|--setup cannot create an exclusive queue or a stream
	END
}
