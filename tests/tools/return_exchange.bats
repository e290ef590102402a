# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Copies whose return exchange cannot be declared, cannot be used, or vanishes.
# shellcheck disable=SC2030,SC2031 # each test is a shell of its own

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	if "${broker:?}" can ctl; then
		add_guest rmq-test-returner
	fi
}

teardown_file() { [ -z "${guest_url:-}" ] || delete_guest rmq-test-returner; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=return_$BATS_TEST_NUMBER
	s=$q.source x=$q.rmq-return
	queue declare "$s"
	queue bind "$s" amq.topic "$q.#"
}

warned_once() { # [LINES]
	[ "${#lines[@]}" = "${1:-1}" ]
	output=${lines[0]}
	[[ $output == *": warning: cannot keep routing key '$q."*"': exchange '$x' can be"* ]]
	[[ $output == *"can be neither declared nor used (bind a fanout exchange of that name to the queue, and grant write permission on it); "* ]]
	[[ $output == *"consumers will see the queue's name as the key, and a copy that they republish can be lost if its dead-letter exchange routes by key" ]]
}

# Newer brokers look up a key as a queue name only for a user with some permission on that name.
restrict() { # CONFIGURE WRITE READ
	need_control ctl
	permit rmq-test-returner "$1" "$2" "$3|^$q\.[0-9]+\$"
}

send_distinct_keys() { # N
	seq "$1" | awk -v q="$q" '{ printf "{\"routing_key\":\"%s.%d\",\"payload\":\"%d\"}\n", q, $1, $1 }' |
		send -J -e amq.topic
}

# Takes all messages of $q, and prints the key that pika would see, and the body.
drain() {
	receive -q "$q" --until-empty -J | sed 's/.*"routing_key":"\([^"]*\)".*"payload":"\([^"]*\)".*/\1 \2/'
}

came_by_name() { drain | cmp - <(seq "$1" | sed "s/^/$q /"); }      # N
came_with_keys() { drain | cmp - <(seq "$1" | sed "s/.*/$q.& &/"); } # N
arrived() { drain >>got && grep -q " $1\$" got; }                    # BODY
no_exchange() { ! peer exchange "$x" fanout '{"passive": true}' 2>/dev/null; }

@test "with the documented permissions the keys are kept" {
	restrict "^$x\$" "^($x|$q)\$" "^($x|$s)\$"
	queue declare "$q"
	send_distinct_keys 3
	run -0 move -u "$guest_url" "$s" "$q"
	[ -z "$output" ]
	came_with_keys 3
}

# bats test_tags=slow
@test "a missing permission means each warning once, each message once and in order, and no stray exchange" {
	queue declare "$q"
	for rights in "^\$ amq.default $s" "$x amq.default|$x $s|$x" "$x amq.default|$q\$ $s|$x"; do
		no_exchange
		# shellcheck disable=SC2086
		restrict $rights
		send_distinct_keys 1500
		run -0 move -u "$guest_url" "$s" "$q"
		[[ ${lines[1]} == *"there are too many different keys to check that no queue has that name" ]]
		warned_once 2
		came_by_name 1500
	done
}

@test "an existing exchange needs only write permission" {
	restrict '^$' "^$x\$" "^$s\$"
	queue declare "$q"
	exchange declare --durable "$x" fanout
	queue bind "$q" "$x"
	for url in "$guest_url" "$AMQP_URL"; do
		send_distinct_keys 3
		run -0 move -u "$url" "$s" "$q"
		[ -z "$output" ]
		came_with_keys 3
	done
}

@test "an exchange that cannot be bound or is of another type is not used" {
	restrict "^$q\$" "^($x|amq\.default)\$" '.*'
	queue declare "$q"
	exchange declare "$x" fanout
	send_distinct_keys 3
	run -0 move -u "$guest_url" --require-route=no "$s" "$q"
	warned_once
	came_by_name 3
	exchange delete "$x"
	exchange declare "$x" topic
	queue bind "$s" "$x" '#'
	send_distinct_keys 3
	run -0 move "$s" "$q"
	warned_once
	came_by_name 3
}

@test "--declare=none declares nothing, and by name a CC reaches no other queue" {
	queue declare "$q"
	publish_pika amq.topic "$q.1" 1 '{"headers": {"CC": ["'"$s"'"]}}'
	receive -q "$s" -c 1 -J >backup
	run -0 send --declare=none -J --restore -q "$q" -f backup
	warned_once 2
	came_by_name 1
	no_exchange
	[ "$(depth "$s")" = 0 ]
}

@test "a queue's name that leaves no room for the suffix" {
	printf -v q '%0245d' 0
	queue declare "$q"
	queue declare "${q:1}"
	send -e amq.topic -r "${s%.*}.1" 1
	run -0 move "$s" "${q:1}"
	[ -z "$output" ]
	run -0 move "${q:1}" "$q"
	[[ $output == *"no exchange can be named after the queue (use a name of at most 244 bytes, not starting with amq.)"* ]]
	[[ $(receive -q "$q" --peek -F %h) == *"\"x-origin-keys\":{\"$q\":[\"${s%.*}.1\"]"* ]]
	came_by_name 1
}

@test "an expired message stays only if its key cannot be kept and may be what routes it" {
	restrict '^$' '^amq\.default$' "^$s\$"
	queue declare "$q" --message-ttl 0 --dead-letter-exchange amq.topic
	queue declare "$q.1"
	queue bind "$q" amq.direct "$q.1"
	send -e amq.direct -r "$q.1" 1
	await_depth 30 1 "$s"
	run -65 move -u "$guest_url" --to-origin "$s"
	[[ $output == *"its routing key cannot be kept"*"it would be lost if it expired again, so use --to-origin=exchange, or name the target queue"* ]]
	await_depth 30 1 "$s"

	queue purge "$s"
	queue delete --force "$q"
	queue declare "$q" --dead-letter-exchange '' --dead-letter-routing-key "$s"
	queue bind "$q" amq.direct "$q.1"
	send -e amq.direct -r "$q.1" --expiration 0 1
	await_depth 30 1 "$s"
	run -0 move -u "$guest_url" --to-origin "$s"
	warned_once 2
	came_by_name 1
}

@test "an exchange that vanishes is declared again" {
	queue declare "$q"
	send_distinct_keys 3
	receive -q "$s" --until-empty -J >backup
	mkfifo input
	spawn restore send -J --restore -q "$q" -f input
	exec 7>input
	for line in 1 2 3; do
		sed -n "${line}p" backup >&7
		await 30 arrived "$line"
		exchange delete "$x"
	done
	exec 7>&-
	expect_status 0 restore
	# A copy whose confirm the deletion has overtaken arrives twice.
	{ cat got; drain; } | uniq | cmp - <(seq 3 | sed "s/.*/$q.& &/")
}

# bats test_tags=slow
@test "a move loses nothing when the exchange vanishes, and is 67 when the queue does" {
	queue declare "$q"
	send_distinct_keys 600
	spawn move move --rate 200 "$s" "$q"
	queue wait --messages 1 "$q"
	exchange delete "$x"
	expect_status 0 move
	drain >got
	[ "$(wc -l <got)" = 600 ] || grep 'a return exchange vanished, and .* may have arrived twice' move.err
	sort -u -k2n got | cmp - <(seq 600 | sed "s/.*/$q.& &/")
	send_distinct_keys 2000
	spawn again move --rate 100 "$s" "$q"
	queue wait --messages 1 "$q"
	queue delete --force "$q"
	expect_status 67 again
}

# The broker sets this parameter while it deletes an exchange, and meanwhile ignores declarations of that name.
simulate_slow_deletion() { # MS
	"$broker" ctl eval "Key = [<<\"${VHOST:-/}\">>, <<\"exchange-delete-in-progress\">>, <<\"$x\">>],
		ok = apply(rabbit_runtime_parameters, set, Key ++ [true, <<\"test\">>]),
		{ok, _} = timer:apply_after($1, rabbit_runtime_parameters, clear, Key ++ [<<\"test\">>])."
}

# bats test_tags=slow
@test "the keys are kept if the broker is still deleting the exchange" {
	need_control ctl
	queue declare "$q"
	send_distinct_keys 3
	simulate_slow_deletion 1500
	run -0 move "$s" "$q"
	[ -z "$output" ]
	came_with_keys 3
}

# What $x cannot route goes to $q.swallowed.
add_alternate() {
	need_control ctl
	exchange declare "$q.alternate" fanout
	queue declare "$q.swallowed"
	queue bind "$q.swallowed" "$q.alternate"
	"$broker" ctl set_policy -p "$VHOST" --apply-to exchanges "$q" "^$x\$" "{\"alternate-exchange\": \"$q.alternate\"}"
}

@test "a hand-made exchange is bound, so that its alternate exchange gets nothing" {
	add_alternate
	restrict '^$' '.*' '.*'
	queue declare "$q"
	for how in administrator restricted undeclared; do
		exchange declare --durable "$x" fanout
		send_distinct_keys 3
		case $how in
		administrator) move "$s" "$q" ;;
		restricted) move -u "$guest_url" "$s" "$q" ;;
		undeclared) receive -q "$s" -c 3 -J | send -J --restore --declare=none -q "$q" ;;
		esac
		came_with_keys 3
		exchange delete "$x"
	done
	[ "$(depth "$q.swallowed")" = 0 ]
}

@test "dead letters of a missing queue stay, whatever else its return exchange leads to" {
	add_alternate
	queue declare "$q" --message-ttl 0 --dead-letter-exchange amq.topic
	queue bind "$q" amq.direct "$q.1"
	seq 3 | send -l -e amq.direct -r "$q.1"
	await_depth 30 3 "$s"
	queue delete --force "$q"
	exchange declare --durable --auto-delete "$x" fanout
	queue bind "$q.swallowed" "$x"
	run -67 move --to-origin "$s"
	exchange delete "$x"
	exchange declare --durable "$x" fanout
	run -67 move --to-origin "$s"
	for write in '.*' "^($x|amq\.default)\$"; do
		restrict '^$' "$write" '.*'
		run -67 move -u "$guest_url" --to-origin "$s"
	done
	await_depth 30 3 "$s"
	[ "$(depth "$q.swallowed")" = 0 ]
}

@test "on a terminal, a move through a return exchange prints only its totals" {
	queue declare "$q"
	send_distinct_keys 1
	run -0 on_terminal "move $s $q"
	[[ $output == *"move: examined 1 message of queue '$s', moved 1"* && ${#lines[@]} -eq 1 ]]
	send -e "$q.rmq-return" --declare=none exists
}
