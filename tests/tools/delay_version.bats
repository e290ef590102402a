# SPDX-License-Identifier: MIT
# Delays need RabbitMQ 3.10: older quorum queues accept a time to live, and ignore it.
# shellcheck disable=SC2154 # set by spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=delay_version_$BATS_TEST_NUMBER
	export XDG_CACHE_HOME=$PWD
}

teardown() { end_spawned; }

@test "an older broker is refused before anything is declared or read" {
	spawn_proxy --product RabbitMQ/3.9.13
	send -u "$through$vhost" --eager -q "$q.plain" 'no delay'
	for command in 'send --delay 1 x' 'send --delay 0 x' "work-publish --at $((EPOCHSECONDS + 600)) x" \
		'send --eager --delay 1 x' 'send --wait --declare=none --delay 1 -l'; do
		read -r program options <<<"$command"
		# shellcheck disable=SC2086 # words
		run -78 "$program" -u "$through$vhost" -q "$q" $options <<<x
		[[ ${lines[0]} == "$program: cannot delay messages: RabbitMQ 3.10 or newer is needed, and "*" is 3.9.13" ]]
	done
	run ! depth "$q"
	run ! depth "rmq-delay.queue.$q"
	[ "$(seq 3 | { send -u "$through$vhost" -q "$q" --delay 1 -l 2>/dev/null || cat; })" = "$(seq 3)" ]
}

@test "a newer host of the same URL is used instead" {
	spawn_proxy --product RabbitMQ/3.9.13
	send -u "$through$past$vhost" -q "$q" --delay 0 x
	await_depth 30 1 "$q"
}

@test "3.10 and unknown versions are accepted" {
	for product in RabbitMQ/{3.10.0,,0.0.0,unknown} LavinMQ/2.4.0 AMQProxy/3.1.3; do
		spawn_proxy --product "$product"
		send -u "$through$vhost" -q "$q" --delay 0 x
		end_spawned
		rm proxy.out
	done
	await_depth 30 6 "$q"
}
