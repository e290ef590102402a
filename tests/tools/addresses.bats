# SPDX-License-Identifier: MIT
# From a name to a broker's greeting: slow lookups, addresses that accept but lead nowhere, and idle timeouts.
# shellcheck disable=SC2154 # set by spawn and spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	"$broker" certs "$BATS_FILE_TMPDIR/tls"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=addresses_$BATS_TEST_NUMBER tls=$BATS_FILE_TMPDIR/tls
	login=${AMQP_URL%@*} address=${AMQP_URL##*@}
	vhost=/${address#*/} address=${address%%/*}
	export no_proxy='*' XDG_CACHE_HOME=$PWD/cache
}

teardown() { end_spawned; }

need_ipv6() {
	/usr/bin/python3 -S -c 'import socket; socket.socket(socket.AF_INET6).bind(("::1", 0))' || skip "no ::1"
}

spawn_decoy() { # ADDRESS PORT BEHAVIOUR; sets $port
	rm -f decoy.out
	spawn decoy /usr/bin/python3 -S "$tests/helpers/decoy.py" "$@"
	await 5 test -s decoy.out
	port=$(head -n 1 decoy.out)
}

end_decoy() { kill "$decoy_pid" && await_end "$decoy_pid"; }

spawn_forward() { # SOCAT-LISTENER TARGET; sets $port
	spawn forward socat -d -d "$1,fork" "TCP:$2"
	await_log 'listening on' forward.err
	port=$(sed -n '/listening on/{s/.*://p;q}' forward.err)
}

quietly() { run -0 "$@" && [ -z "$output" ]; }

# bats test_tags=timing
@test "an address that resets, closes, hangs or speaks HTTP yields to the name's next one" {
	need_ipv6
	spawn_forward TCP-LISTEN:0,bind=127.0.0.1 "$address"
	for behaviour in reset close http hang; do
		spawn_decoy ::1 "$port" "$behaviour"
		quietly send -u "$login@localhost:$port$vhost" -q "$q" -W 10 "$behaviour"
		[ "$(grep -c accepted decoy.out)" -eq 1 ]
		end_decoy
	done
	await_depth 10 4 "$q"
}

# bats test_tags=slow
@test "so does one that ends or stalls the TLS handshake" {
	need_ipv6
	need_steady_broker
	spawn_forward "OPENSSL-LISTEN:0,bind=127.0.0.1,verify=0,cert=$tls/server.pem,key=$tls/server.key" "$address"
	for behaviour in reset close hang; do
		spawn_decoy ::1 "$port" "$behaviour"
		quietly send -u "amqps:${login#*:}@localhost:$port$vhost" --tls-ca "$tls/ca.pem" -q "$q" -W 10 x
		end_decoy
	done
}

@test "a refused login or certificate does not lead to the next address" {
	need_ipv6
	spawn_forward 'TCP6-LISTEN:0,bind=[::1]' "$address"
	spawn_decoy 127.0.0.1 "$port" close
	run -77 send -u "amqp://nobody:wrong@localhost:$port$vhost" -q "$q" x
	[ "$(<decoy.out)" = "$port" ]
	end_spawned
	rm forward.err
	spawn_forward "OPENSSL-LISTEN:0,pf=ip6,bind=[::1],verify=0,cert=$tls/server.pem,key=$tls/server.key" "$address"
	spawn_decoy 127.0.0.1 "$port" close
	run -76 send -u "amqps://localhost:$port" --tls-ca "$tls/other-ca.pem" -q "$q" x
	[ "$(<decoy.out)" = "$port" ]
}

# bats test_tags=timing
@test "what --eager sent to an address without a greeting is in doubt, and it does not guess there again" {
	need_ipv6
	declare_queue "$q"
	spawn_forward TCP-LISTEN:0,bind=127.0.0.1 "$address"
	eager=(send --eager -u "$login@localhost:$port$vhost" -q "$q")
	quietly "${eager[@]}" first
	cp -a cache learned
	spawn_decoy ::1 "$port" close
	"${eager[@]}" second
	[ "$(grep -cvx -e "$port" -e 'accepted 8' decoy.out)" -eq 1 ] # more than the protocol header
	quietly "${eager[@]}" third
	[ "$(grep -cvx -e "$port" -e 'accepted 8' decoy.out)" -eq 1 ]
	await_depth 10 3 "$q"
	kill "$forward_pid"
	await_end "$forward_pid"
	XDG_CACHE_HOME=$PWD/learned run -75 "${eager[@]}" -W 1 fourth
}

# Whether libcurl prefers ::1 for "localhost" depends on its version.
list_dual_stack() {
	on_small_disk size=64k "printf '%s dual\n' ::1 127.0.0.1 >disk/hosts && mount --bind disk/hosts /etc/hosts &&
		exec queue list --management-url http://dual:$port"
}

@test "the management API is tried over IPv4 if an IPv6 address closes the connection" {
	need_ipv6
	need_mounts
	spawn mock /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await 5 test -s mock.out
	spawn_decoy ::1 "$(<mock.out)" close
	run -0 list_dual_stack
	[[ $output == q$'\t'* ]]
	grep -q accepted decoy.out || skip "this system prefers IPv4"
	kill "$mock_pid"
	await_end "$mock_pid"
	run -69 list_dual_stack
	[[ $output == *": Empty reply from server" ]]
}

# bats test_tags=timing
@test "a close before the greeting names its likely causes, also if the name's other address refuses" {
	hint='(no AMQP greeting came: a proxy or forwarded port may have no broker behind it'
	spawn_decoy 127.0.0.1 0 close
	run -69 send -u "amqp://127.0.0.1:$port" -W 1 x
	[[ $output == *"cannot connect to 127.0.0.1:$port: the server closed it $hint, or the port needs amqps://)" ]]
	run -69 send -u "amqps://127.0.0.1:$port" --tls-ca "$tls/ca.pem" -W 1 x
	[[ $output == *" in the TLS handshake $hint)" ]]
	end_decoy
	need_ipv6
	spawn_decoy ::1 0 reset
	run -69 send -u "amqp://localhost:$port" -W 1 x
	[[ $output == *"cannot connect to localhost:$port: "*" $hint, or the port needs amqps://)" ]]
}

# bats test_tags=timing
@test "an attempt that the time limit cuts short does not hide why the one before it failed" {
	spawn_decoy 127.0.0.1 0 close,hang
	run -69 send -u "amqps://127.0.0.1:$port" --tls-ca "$tls/ca.pem" -W 2 x
	[[ $output == *'timed out'*"; before that: cannot connect to 127.0.0.1:$port: the server closed the connection"* ]]
	[[ $output != *'before that'*'before that'* ]]
	for hosts in "127.0.0.1:$port"{,",127.0.0.1:$port"}; do
		run -69 send -u "amqps://$hosts" --tls-ca "$tls/ca.pem" -W 1 x
		[[ $output == *'timed out'* && $output != *'Connection timed out'*'Connection timed out'* ]]
	done
}

# bats test_tags=slow
@test "repeated closes of an idle connection name --heartbeat, once" {
	declare_queue "$q"
	need_steady_broker
	spawn_proxy --idle 2
	spawn idle receive -u "$through$vhost" -q "$q"
	spawn beating receive -u "$through$vhost" -q "$q" --heartbeat 1
	reconnected() { [ "$(grep -c 'reconnected after' idle.err)" -ge 3 ]; }
	await 60 reconnected
	[ "$(grep -n -e --heartbeat idle.err)" = "4:receive: warning: the connection was closed twice after 2 s without \
traffic, probably by a proxy's idle timeout; --heartbeat 1 keeps it open" ]
	diff /dev/null beating.err
}

# bats test_tags=slow
@test "a lookup may take longer than an attempt, and still does not delay the next broker" {
	[[ $address == @(127.0.0.1|localhost):* ]] || skip "the broker is not on 127.0.0.1"
	"${CC:-cc}" -D_GNU_SOURCE -shared -fPIC -o slow.so "$tests/preload/slow_lookup.c" -ldl
	slowly=(env "LD_PRELOAD=$PWD/slow.so" "ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0")
	slow=11.slow.invalid:${address#*:}
	declare_queue "$q"
	spawn alone "${slowly[@]}" send -q "$q" -u "$login@$slow$vhost" --connect-timeout 45 -W 45 x
	spawn setup "${slowly[@]}" worker --setup -q "$q.jobs" -u "$login@$slow$vhost" --connect-timeout 45
	spawn last "${slowly[@]}" send -q "$q" -u "$login@$slow,127.0.0.1:1$vhost" --connect-timeout 45 -W 45 x
	"${slowly[@]}" send -q "$q" -u "$login@600.slow.invalid,$address$vhost" x
	expect_status 0 alone
	expect_status 0 setup
	expect_status 0 last
}

# bats test_tags=slow
@test "a virtual host may have a bare @ if the host exists" {
	run ! send -u 'amqp://u:p@127.0.0.1/a@b:c' --port 1 --connect-timeout 100ms x
	[ "$status" -eq 69 ]
	# A label of over 63 bytes fails to resolve without a query.
	run -64 send -u "amqp://u:p@Secret$(printf %064d 0)/c@host:5672" x
	[[ $output == *'not clear where the password ends'* && $output != *Secret* ]]
}
