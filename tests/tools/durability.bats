# SPDX-License-Identifier: MIT
# queue and exchange warn when something durable depends on a transient exchange.
# bats file_tags=oldbroker

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	exchange declare --transient volatile topic
	exchange declare --arg alternate-exchange=amq.fanout stable direct
	queue declare --queue-type quorum archive
}

setup() {
	limits_classic || skip "transient exchanges survive a restart of this broker"
	caveat=$(khepri_caveat)
}

# bats test_tags=slow
@test "binding something durable to a transient exchange warns" {
	warning="warning: exchange 'volatile' is transient: a broker restart removes it, and the binding of durable"
	for key in '#' ''; do
		run -0 queue bind archive volatile "$key"
		[ "$output" = "queue bind: $warning queue 'archive' with it$caveat; recreate the exchange as durable" ]
	done
	run -0 exchange bind stable volatile
	[ "$output" = "exchange bind: $warning exchange 'stable' with it$caveat; recreate the exchange as durable" ]
}

@test "other bindings are silent" {
	queue declare --transient scratch
	run -0 sh -ec 'queue bind scratch volatile; queue bind archive stable; queue bind archive amq.topic'
	[ -z "$output" ]
}

@test "a user without the configure permission still binds" {
	need_control ctl
	add_guest rmq-test-binder
	run -0 queue bind -u "$guest_url" archive volatile
	delete_guest rmq-test-binder
	[ -z "$output" ]
}

@test "a transient dead-letter exchange warns, and a missing one is not created" {
	run -0 queue declare --dead-letter-exchange volatile jobs
	[[ $output == *"'volatile' is transient: after a broker restart the dead letters of queue 'jobs' are dropped$caveat; recreate the exchange as durable" ]]
	run -0 queue declare --dead-letter-exchange absent other
	[ -z "$output" ]
	run -67 exchange stat absent
}
