# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# expect and receive-logs warn when their binding takes messages away from other queues.
# shellcheck disable=SC2154 # variables of run
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() { x=diversion_$BATS_TEST_NUMBER; }

@test "an alternate exchange causes a warning, whatever else is special about the exchange" {
	local warning='has an alternate exchange, which will miss the messages that arrive here'
	exchange declare "$x.lost" fanout
	queue declare "$x"
	queue bind "$x" "$x.lost"
	exchange declare --alternate-exchange "$x.lost" "$x.1" topic
	exchange declare --alternate-exchange "$x.lost" --transient --auto-delete --internal "$x.2" fanout
	queue bind "$x" "$x.2"

	run -0 expect -W 60 -e "$x.1" -- send -e "$x.1" -r a hello
	[ "$output" = "expect: warning: exchange '$x.1' $warning" ]
	[ "$(depth "$x")" -eq 0 ]
	run -0 expect -W 0.1 --none -e "$x.2"
	[ "$output" = "expect: warning: exchange '$x.2' $warning" ]
	for options in "-e $x.1 --type=topic a" "-e $x.1 --type=topic --durable a" "-e $x.2" "-e $x.2 --declare=passive"; do
		# shellcheck disable=SC2086 # several words
		run -0 receive-logs --until-empty $options
		[[ $output == "receive-logs: warning: exchange '$x."?"' $warning" ]]
	done
}

# bats test_tags=oldbroker
@test "a consistent-hash exchange causes a warning" {
	local warning="warning: exchange '$x' (x-consistent-hash) gives each message to one queue, so other queues will miss those that arrive here"
	exchange declare "$x" x-consistent-hash || skip 'the broker lacks the plugin'
	run -0 expect -W 60 -e "$x" -r 1 -- send -e "$x" -r a hello
	[ "$output" = "expect: $warning" ]
	run -0 receive-logs --until-empty -e "$x" --type=x-consistent-hash 1
	[ "$output" = "receive-logs: $warning" ]
}

@test "other exchanges cause no warning, and stay as they are" {
	exchange declare "$x" direct
	run -0 expect -W 60 -e "$x" -r a -- send -e "$x" -r a hello
	[ -z "$output" ]
	run -0 receive-logs --until-empty -e "$x" --type=direct a
	[ -z "$output" ]
	run -67 expect -e "$x.missing"
	run -67 receive-logs -e "$x.missing" --declare=passive
	run -67 send -e "$x.missing" --declare=passive hello
}
