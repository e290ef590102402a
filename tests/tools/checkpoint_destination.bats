# SPDX-License-Identifier: MIT
# A sender's checkpoint belongs to one destination.
# shellcheck disable=SC2030,SC2031 # each test has its own variables

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=destination_$BATS_TEST_NUMBER
	from=(-l -f file --checkpoint state)
	vhost=${VHOST:-/}
	seq 2 >file
}

recorded() { json 'it.get("destination")' state; }
contents() { receive -q "$1" --until-empty | paste -sd ' '; } # QUEUE

# bats test_tags=core
@test "the run after a mistyped queue is refused, and changes nothing" {
	send -q "$q.typo" "${from[@]}"
	cp state before
	run -78 send -q "$q" "${from[@]}"
	[ "$output" = "send: cannot resume 'file' from checkpoint 'state': it was written for queue '$q.typo' in virtual host '$vhost', not for queue '$q' in virtual host '$vhost'; to send the whole file, give --checkpoint a new name; to send only the rest, delete the checkpoint's line \"destination\"" ]
	cmp state before
	run ! depth "$q"
}

@test "both remedies work, and bind the checkpoint anew" {
	send -q "$q.old" "${from[@]}"
	echo 3 >>file
	send -q "$q" -l -f file --checkpoint new
	[ "$(contents "$q")" = '1 2 3' ]
	sed -i '/"destination"/d' state
	send -q "$q" "${from[@]}"
	[ "$(contents "$q")" = 3 ]
	run -78 send -q "$q.old" "${from[@]}"
}

@test "a destination that has confirmed nothing is not recorded" {
	run -67 send -r "$q.typo" "${from[@]}"
	run -67 send -e "$q.typo" "${from[@]}"
	[ "$(recorded)" = null ]
	send -q "$q" "${from[@]}"
	[ "$(recorded)" = "{\"vhost\": \"$vhost\", \"queue\": \"$q\"}" ]
}

@test "a run that confirms nothing keeps the destination" {
	send -q "$q" "${from[@]}"
	echo long >>file
	run -65 send -q "$q" "${from[@]}" --max-message 1 --on-error=skip --reject-file rejects
	run -78 send -q "$q.other" "${from[@]}"
}

@test "another program or routing key keeps the destination" {
	send -q "$q" "${from[@]}"
	echo 3 >>file
	work-publish -q "$q" "${from[@]}"
	echo 4 >>file
	send -r "$q" "${from[@]}"
	rm state
	queue bind "$q" amq.topic "$q.*"
	send -e amq.topic -r "$q.a" "${from[@]}"
	echo 5 >>file
	run -0 send -e amq.topic -r "$q.b" "${from[@]}"
	[ -z "$output" ]
	[ "$(contents "$q")" = '1 2 3 4 1 2 3 4 5' ]
}

@test "a queue, an exchange of that name and the envelopes' own destinations differ" {
	exchange declare "$q" fanout
	queue declare "$q"
	queue bind "$q" "$q"
	printf '{"exchange":"","routing_key":"%s","payload":"x"}\n' "$q" >file
	send -J -f file --checkpoint state
	run -78 send -J -q "$q" -f file --checkpoint state
	[[ $output == *"written for the envelopes' destinations in virtual host '$vhost', not for queue '$q'"* ]]
	rm state
	send -q "$q" "${from[@]}"
	run -78 emit-log -e "$q" "${from[@]}"
	[[ $output == *"not for exchange '$q' in virtual host"* ]]
}

@test "long names with quotes and letters beyond ASCII are recorded, and leave room for the remedies" {
	q=$q.\"\\ä$(printf %0230d 0)
	# RabbitMQ 4 closes the connection when it has to report that a queue with such a name is missing.
	declare_queue "$q"
	send -q "$q" "${from[@]}"
	send -q "$q" "${from[@]}"
	run -78 send -q "${q}1" "${from[@]}"
	[[ $output == *'line "destination"' ]]
}

@test "another virtual host is refused before any connection" {
	send -q "$q" "${from[@]}"
	run -78 send -u amqp://127.0.0.1:1/other -q "$q" "${from[@]}"
	[[ $output == *"not for queue '$q' in virtual host 'other';"* ]]
	run -78 send -u amqp://127.0.0.1:1/a%FF -q "$q" "${from[@]}"
	[[ $output == *"not for queue '$q' in virtual host 0x61ff;"* ]]
}

# bats test_tags=slow
@test "each sandbox is another destination" {
	need_control management ctl
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL no_proxy='*'
	sandbox -- sh -c 'send "$@" && send "$@"' sh -q "$q" "${from[@]}"
	run -78 sandbox -- send -q "$q" "${from[@]}"
	run -78 send -q "$q" "${from[@]}"
	[[ $output == *"written for queue '$q' in virtual host 'rmq-sandbox-"* ]]
}

@test "a damaged destination is refused" {
	send -q "$q" "${from[@]}"
	cp state good
	for value in null '"a"' '{}' '{"vhost": 1}' '{"vhost": "/", "Queue": "a"}' '{"vhost": "/", "queue": "a", "exchange": "b"}'; do
		sed "s|\(\"destination\": \).*|\1$value,|" good >state
		run -78 send -q "$q" "${from[@]}"
		[[ $output == *': the checkpoint is damaged: its destination is invalid' ]]
	done
}

@test "a follower warns and goes on, until the new destination has confirmed a line" {
	local warning="send: warning: checkpoint 'state' was written for queue '$q.old' in virtual host '$vhost', so only the lines after it go to queue '$q' in virtual host '$vhost'"
	send -q "$q.old" "${from[@]}" --follow=once
	run -0 send -q "$q" "${from[@]}" --follow=once
	[ "$output" = "$warning" ]
	echo 3 >>file
	run -0 send -q "$q" "${from[@]}" --follow=once
	[ "$output" = "$warning" ]
	run -0 send -q "$q" "${from[@]}" --follow=once
	[ -z "$output" ]
	[ "$(contents "$q")" = 3 ]
}
