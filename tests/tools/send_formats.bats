# SPDX-License-Identifier: MIT
# Input as editors, Windows, jq and other tools write it.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=formats.$BATS_TEST_NUMBER
	printf '{"payload":"%s","properties":{"headers":{"n":[{}]}}}\n' one '}]\"{' three >clean
}

queue_has() { diff <(printf '%s\n' "$@") <(receive -q "$q" --until-empty); }
has_clean() { queue_has one '}]"{' three; }
as_notepad() { printf '\xef\xbb\xbf' && sed 's/$/\r/'; }

# bats test_tags=slow
@test "-J takes blank lines, a BOM, CRLF, pretty-printed objects and arrays" {
	for form in 'sed G' as_notepad 'jq .' 'jq -j .' 'jq -s .' 'jq -scj .' 'jq -s --tab . | as_notepad' 'jq "[], [.]"'; do
		eval "$form" <clean >input
		send -q "$q" -J -f input --report report
		has_clean
		[ "$(jq .next_input_offset report)" -eq "$(wc -c <input)" ]
	done
	jq -j '., "\u0000"' clean | send -q "$q" -J -0
	has_clean
}

@test "-J takes what the management API's get returns" {
	members='"payload_bytes":1,"redelivered":true,"exchange":"","routing_key":"k","message_count":0'
	printf '[{%s,"properties":[],"payload":"a"},{%s,"properties":{"headers":[]},"payload":"b"}]' "$members" "$members" |
		send -q "$q" -J
	queue_has a b
}

@test "an array is sent before it ends" {
	queue declare "$q"
	{
		echo '[{"payload":"one"},'
		await_depth 60 1 "$q" >&2
		echo '{"payload":"two"}]'
	} | send -q "$q" -J
	queue_has one two
}

@test "a checkpoint resumes in the middle of an array, and a truncated array is an error" {
	jq -s . clean >whole
	head -n 11 whole >input
	for _ in 1 2; do
		run -65 send -q "$q" -J -f input --checkpoint state
		[ "${lines[0]}" = "send: cannot read input: it ends in the middle of a JSON array" ]
	done
	tail -n +12 whole >>input
	send -q "$q" -J -f input --checkpoint state
	echo bad >>input
	run -65 send -q "$q" -J -f input --checkpoint state
	[[ $output == "send: cannot send line 33 of input: "* ]]
	has_clean
}

@test "a bad element goes to the reject file whole, and can be sent from there once it is fixed" {
	for bad in 1 '"one'; do
		rm -f rejects
		jq -s . clean | sed "s/\"one\"/$bad/" >input
		run -65 send -q "$q" -J -f input --on-error=skip --reject-file rejects
		[[ $output == "send: cannot send line 2 of input: "*"cannot send 1 of 3 messages"* ]]
		sed "s/$bad/\"fixed\"/" rejects | send -q "$q" -J
		queue_has '}]"{' three fixed
	done
	run -65 send -q "$q" -J <<<'[{"payload":"a"},{"payload":2}]'
	[ "${lines[0]}" = "send: cannot send message 2 in line 1 of standard input: payload takes a string" ]
}

@test "a malformed line costs only that line" {
	printf '%s\n' '{' '{"payload":' '{"payload":"x' '[INFO] started' '{"payload":"x"},"properties":{}}' >bad
	sed 'a {"payload":"good"}' bad >input
	run -65 send -q "$q" -J -f input --on-error=skip --reject-file rejects
	cmp bad rejects
	queue_has good good good good good
}

@test "what cannot be JSON is refused without reading on" {
	run -65 send -q "$q" -J -f /dev/zero
	[ "${lines[0]}" = "send: cannot send line 1 of /dev/zero: not a JSON envelope: unexpected byte 0x00 at offset 0" ]
	run -65 send -q "$q" -J -D ';' -f /dev/zero
	[[ ${lines[0]} == *"0x00 at offset 0" ]]
	run -65 send -q "$q" -J < <(printf '{"payload":"' && cat /dev/zero)
	[[ ${lines[0]} == *"0x00 at offset 12" ]]
	run -65 send -q "$q" -J < <(tr '\0' x </dev/zero)
	[[ ${lines[0]} == *"0x78 at offset 0" ]]
}

@test "objects that are not envelopes get advice" {
	run -65 send -q "$q" -J <<<'{"id":1}'
	[[ ${lines[0]} == *": there is no payload: -J reads envelopes; to send each line as a message, use -l instead of -J" ]]
	run -65 send -q "$q" -J <<<'{"id":1,"payload":"x"}'
	[[ ${lines[0]} == *": unknown member 'id'; if these are not envelopes, use -l instead of -J" ]]
}

@test "if they are in an array or on several lines, the advice begins with jq" {
	printf '[\n  {"id": 1},\n  {"id": 2}\n]\n' >array
	run -65 work-publish -q "$q" -J -f array
	[[ ${lines[0]} == *"to send each line as a message, pipe the input through jq -c '.[]' and use -l instead of -J" ]]
	jq -c '.[]' array | work-publish -q "$q" -l
	queue_has '{"id":1}' '{"id":2}'
	run -65 send -q "$q" -J <<<'[{"id":1,"payload":"x"}]'
	[[ ${lines[0]} == *"if these are not envelopes, pipe the input through jq -c '.[]' and use -l instead of -J" ]]
	run -65 send -q "$q" -J < <(jq '.[]' array)
	[[ ${lines[0]} == *", pipe the input through jq -c . and use -l instead of -J" ]]
}

rabtap_message() { # BODY
	jq -n --arg q "$q" --arg body "$1" '{Headers: {n: 5}, ContentType: "text/plain", ContentEncoding: "",
		DeliveryMode: 2, Priority: 0, CorrelationID: "c", ReplyTo: "", Expiration: "", MessageID: "",
		Timestamp: "2026-11-23T08:00:00+01:00", Type: "", UserID: "", AppID: "", DeliveryTag: 1, Redelivered: false,
		Exchange: "", RoutingKey: $q, XRabtapReceivedTimestamp: "2026-11-23T07:00:01.123456789Z", Body: $body}'
}

@test "dumps of rabtap load" {
	queue declare "$q"
	rabtap_message aGk= | send -J
	[ "$(receive -q "$q" -c 1 -J | jq -c '[.payload, .properties[]]')" = '["hi","text/plain",{"n":5},2,"c",1795417200]' ]
	run -65 send -J < <(rabtap_message aGk= | jq '.Timestamp = "soon"')
	[[ ${lines[0]} == *": Timestamp takes a date and time" ]]

	rabtap_message '' | jq '.Timestamp = "0001-01-01T00:00:00Z"' | tee rabtap-1.json >rabtap-2.json
	printf 'raw\xff' >rabtap-1.dat
	: >rabtap-2.dat
	run -65 send -J -f rabtap-1.json
	[[ $output == *"rabtap may have saved the body in a .dat file; see 'Dumps of other tools' in rmq-tools-cookbook(7)"* ]]
	for body in rabtap-*.dat; do
		base64 <"$body" | jq -Rn --slurpfile m "${body%.dat}.json" '$m[0] + {Body: ([inputs] | add)}'
	done | send -J
	queue_has $'raw\xff' ''
}

@test "dumps of rabbitmq-dump-queue load by the recipe that is named" {
	printf '\xff' | tee msg-0000 >msg-0001
	jq -n '{headers: {n: 5}, properties: {delivery_mode: 2, priority: 0, exchange: "", routing_key: "k",
		timestamp: "2026-11-23 03:30:00 -0330 NST"}}' >msg-0000-headers+properties.json
	jq -n '{headers: null, properties: {delivery_mode: 0, priority: 0}}' >msg-0001-headers+properties.json
	run -65 send -q "$q" -J -f msg-0000-headers+properties.json
	[[ $output == *"rabbitmq-dump-queue saved the body in another file; see 'Dumps of other tools'"* ]]
	for body in msg-*[0-9]; do
		base64 <"$body" | jq -Rn --slurpfile m "$body-headers+properties.json" '
			def seconds: split(" ") as [$day, $time, $zone] | ($zone | ltrimstr("+") | tonumber) as $z
				| ("\($day)T\($time)Z" | fromdate) - ($z / 100 | trunc) * 3600 - $z % 100 * 60;
			{payload: ([inputs] | join("")), payload_encoding: "base64",
			 properties: ($m[0] | .properties + {headers} | del(.exchange, .routing_key)
				| if .timestamp then .timestamp |= seconds else . end
				| with_entries(select(.value != null and .value != 0)))}'
	done | send -J -q "$q"
	[ "$(receive -q "$q" -c 2 -J | jq -jc '[.payload, .properties[]]')" = '["/w==",{"n":5},2,1795417200]["/w==",2]' ]
}

@test "UTF-16 and UTF-32 are named, with a remedy that works" {
	for encoding in UTF-16 UTF-32; do
		iconv -f UTF-8 -t "$encoding" clean >input
		for option in -l -J '-D\r\n'; do
			run -65 send -q "$q" "$option" -f input
			[ "$output" = "send: cannot read input: it is $encoding text; save it as UTF-8, or convert it with 'iconv -f $encoding -t UTF-8'" ]
		done
		iconv -f "$encoding" -t UTF-8 input | send -q "$q" -J
		has_clean
	done
	run -65 emit_log -l <input
	run -65 work-publish -l -f input --follow=once
	printf '\xff\xfea' | send -q "$q" -
	run -65 send -q "$q" -l < <(printf '\xff\xfeb\n')
	printf '\xff\xfeb\n' | send -q "$q" -D '\n'
	queue_has $'\xff\xfea' $'\xff\xfeb'
}

@test "lines with NUL bytes are not taken for UTF-16" {
	for text in 'A\0B\0\n\0' 'A\0B\0C\0D\0' 'A\0B\0\1\n\0' 'A\0B\0\nC' '\0\n\0\0x' 'a\0\nb'; do
		printf '%b\n' "$text" >input
		send -q "$q" -l -f input
		receive -q "$q" --until-empty | cmp - input
	done
}

@test "an envelope in a Windows code page is refused with the cause" {
	run -65 send -q "$q" -J <<<$'{"payload":"Gr\xf6\xdfe"}'
	[[ ${lines[0]} == *": column 14: not UTF-8; convert the text with iconv" ]]
}

@test "a checkpoint that went through an editor opens, or the cause is named" {
	send -q "$q" -J -f clean --checkpoint state
	as_notepad <state >edited
	send -q "$q" -J -f clean --checkpoint edited
	iconv -f UTF-8 -t UTF-16 state >edited
	run -78 send -q "$q" -J -f clean --checkpoint edited
	[[ $output == *": it is UTF-16 text; "* ]]
	has_clean
}

@test "CRLF as the delimiter strips the CR and a BOM; rejects keep their line ends" {
	printf '%s\n' one '' 'too long' two | as_notepad >input
	run -65 send -q "$q" -D '\r\n' -f input --max-message 3 --on-error=skip --reject-file rejects
	queue_has one '' two
	printf 'too long\r\n' | cmp - rejects
	run -0 send -q "$q" -D '\r\n' -f clean
	[ "$output" = "send: warning: clean has no CRLF, so all of it is one message; -l splits at LF" ]
}

@test "-l keeps a CR and a BOM, with a hint on a terminal only" {
	printf 'a\r\nb\r\n' >input
	run -0 send -q "$q" -l -f input
	[ -z "$output" ]
	queue_has $'a\r' $'b\r'
	run -0 on_terminal "send -q $q -l -f input"
	[[ $output == *"hint: input has CRLF line ends and -l keeps the CR; tr -d '\r' removes every CR"* ]]
	printf '\xef\xbb\xbfa\n' >input
	run -0 on_terminal "send -q $q -l -f input"
	[[ $output == *"hint: input starts with a byte order mark, which -l keeps in the first message"* ]]
}

@test "a null header in a dump of the management API gets one warning, and jq restores it" {
	need_control management
	for _ in 1 2; do send -q "$q" -H 'eta:json=null' -H 'timelimit:json=[null,5]' undefined; done
	login=${AMQP_URL#*://}
	curl -sSf -u "${login%%@*}" -H 'Content-Type: application/json' \
		-d '{"count":2,"ackmode":"ack_requeue_false","encoding":"auto"}' \
		"$("$broker" management-url)/api/queues/${VHOST:-%2F}/$q/get" >dump
	run -0 send -J -q "$q.raw" -f dump
	warning='is sent as the text "undefined", which the management API writes for null; see rmq help formats'
	[ "$output" = "send: warning: a header in line 1 of dump $warning" ]
	jq '(.[].properties.headers? | .. | select(. == "undefined")) = null' dump >mended
	run -0 send -J -q "$q" -f mended
	[ -z "$output" ]
	[ "$(receive -q "$q" -c 1 -F '%h %s')" = '{"eta":null,"timelimit":[null,5]} undefined' ]
}

@test "the text undefined is suspect at any depth of a dump's headers, but not in other envelopes" {
	envelope='"payload":"a","properties":{"headers":{"a":[{"b":"undefined"}]}}'
	run -0 send -J -q "$q" <<<"{$envelope,\"message_count\":0}"
	[[ $output == *'is sent as the text "undefined"'* ]]
	run -0 send -J -q "$q" <<<"{$envelope}"
	[ -z "$output" ]
}

@test "an edited payload is sent once payload_bytes is deleted" {
	echo '{"payload":"edited","payload_bytes":5}' >input
	run -65 send -J -q "$q" -f input
	[[ ${lines[0]} == *'payload_bytes says 5; if you edited the payload, delete payload_bytes' ]]
	jq 'del(.payload_bytes)' input | send -J -q "$q"
	queue_has edited
}

# The management UI asks the API to cut each payload after 50,000 bytes, and payload_bytes keeps the full length.
@test "a payload that is too short is called truncated, and a new export has all of it" {
	local advice='it seems truncated, as by the management UI, so export it again with receive --peek -J; only if'
	seq 20000 >body
	send -q "$q.source" -f body
	receive -q "$q.source" --peek -J >whole
	jq '.payload |= .[:50000]' whole >input
	run -65 send -J -q "$q" -f input
	[[ ${lines[0]} == *"payload has 50000 bytes, payload_bytes says 108894; $advice you edited the payload, "* ]]
	send -J -q "$q" -f whole
	receive -q "$q" --until-empty --raw | cmp - body
}

@test "-l warns if the whole input is one record with a NUL" {
	local warning='warning: standard input has no LF, so all of it is one message'
	run -0 send -q "$q" -l < <(printf 'a\0b\0')
	[ "$output" = "send: $warning; -0 splits at NUL" ]
	run -67 rpc-call -e amq.direct -r nobody -l -0 < <(printf 'a\0b\0')
	[ "${lines[0]}" = "rpc-call: $warning; tr '\\0' '\\n' turns NUL into LF" ]
	printf 'key\0body' >input
	{
		send -q "$q" -0 -f input
		send -q "$q" -f input
		send -e amq.topic --require-route=no -K '\0' -f input
		printf 'a\0b\nc\0' | send -q "$q" -l
	} 2>errors
	[ ! -s errors ]
}
