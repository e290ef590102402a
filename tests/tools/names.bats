# SPDX-License-Identifier: MIT
# Names that a broker alters, or that look like the words of its errors.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
setup() { cd "$BATS_TEST_TMPDIR" || return; }

@test "a quorum queue may be named like a part of a refusal" {
	for q in durable x-stream-offset "arg 'x-priority'" "but current is 'stream'" 'of queue type rabbit_classic_queue'; do
		queue declare --queue-type=quorum "$q"
		work-publish -q "$q" job
		run -0 receive -q "$q" --peek -c 1 --delivery-limit 20
		[ "$output" = job ]
		run -0 worker -q "$q" -c 1 -- cat
		[ "$output" = job ]
	done
}

@test "an exchange may be named like a part of a refusal" {
	for x in type "arg 'type'" 'unknown exchange type'; do
		exchange declare "$x" fanout
		emit-log -e "$x" --require-route=no line
		run -78 emit_log_topic -e "$x" key line
		[[ $output == *"'$x'"*' fanout'* ]]
	done
}

@test "a missing queue is missing, whatever its name says" {
	for q in 'no previously declared queue' "x' token expired" 'replica on the local node'; do
		run -67 receive -q "$q" --peek
	done
}

@test "a line break in the name of a destination: 67, without retrying" {
	for name in $'plain\r' $'plain\n' $'pl\r\nain'; do
		run -67 send -q "$name" x
		run -67 work-publish -q "$name" x
		run -67 rpc-call -q "$name" x
		run -67 send -q "$name" --delay 1 x
		[[ $output == *'cannot delay messages: no queue or exchange has a line break in its name' ]]
		run -67 emit-log -e "$name" x
		run -67 send -e "$name" -r key x
		run -67 send -e "$name" -r key --delay 1 x
		send -q source x
		run -67 move source "$name"
		await_depth 10 1 source
		queue purge source
	done
	[ "$(depth plain)" = 0 ]
}

# bats test_tags=oldbroker
@test "a name with a carriage return or a BOM is used, with a warning" {
	local q=altered
	run -0 queue declare "$q"$'\r'
	[ "$output" = "queue declare: warning: '$q' is followed by a carriage return or newline, which the broker removes, so '$q' is used; check for Windows line endings" ]
	queue bind "$q" amq.topic '#'
	emit_log_topic -e amq.topic $'key\r' x
	[ "$(receive -q "$q" -c 1 -F %r.)" = $'key\r.' ]
	# 3.13 crashes on a missing queue of such a name.
	[[ $(peer version) != 3.13.* ]] || declare_queue $'\xef\xbb\xbf'"$q"
	run -0 send -q $'\xef\xbb\xbf'"$q" x
	[[ $output == *'starts with a byte order mark (BOM), which counts as part of the name' ]]
}
