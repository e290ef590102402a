#!/usr/bin/env bats
# SPDX-License-Identifier: MIT
# What the programs say on a machine whose clock shows 1970.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	"${CC:-cc}" -shared -fPIC -o "$BATS_FILE_TMPDIR/clock.so" "$tests/preload/unset_clock.c"
}

setup() { cd "$BATS_TEST_TMPDIR" || return; }
teardown() { end_spawned; }

in_1970() { ASAN_OPTIONS=$ASAN_OPTIONS:verify_asan_link_order=0 LD_PRELOAD=$BATS_FILE_TMPDIR/clock.so "$@"; } # COMMAND...

@test "neither a missing offset nor a small one is taken for a time" {
	declare_queue wrong_clock '{"x-queue-type": "stream"}'
	run -0 in_1970 receive -q wrong_clock --offset 5 --until-empty
	[ -z "$output" ]
	declare_queue wrong_clock.classic
	run -0 in_1970 receive -q wrong_clock.classic --until-empty
	[ -z "$output" ]
}

@test "a certificate that is not yet valid is blamed on the clock, over AMQP and over HTTP" {
	local address cause="certificate is not yet valid*; this machine's clock is probably wrong"
	"$broker" certs tls
	spawn front socat -d -d OPENSSL-LISTEN:0,bind=127.0.0.1,fork,verify=0,cert=tls/server.pem,key=tls/server.key PIPE
	await_log 'listening on' front.err
	address=localhost:$(sed -n '/listening on/{s/.*://p;q}' front.err)
	run -76 in_1970 send -u "amqps://me:pw@$address" --tls-ca tls/ca.pem -q q x
	[[ $output == *": certificate is not yet valid; this machine's clock is probably wrong" ]]
	no_proxy='*' run -76 in_1970 queue list -u "amqps://me:pw@$address" --tls-ca tls/ca.pem \
		--management-url "https://$address"
	[[ $output == *$cause ]]
}
