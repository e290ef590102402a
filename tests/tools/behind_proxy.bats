# SPDX-License-Identifier: MIT
# A proxy greets with a version of its own, which says nothing about the broker behind it.
# shellcheck disable=SC2154 # set by spawn_proxy

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	q=behind_proxy_$BATS_TEST_NUMBER
	export no_proxy='*'
}

greet_as() { # PRODUCT/VERSION
	spawn_proxy --product "$1"
	proxied=$through$vhost
}

@test "an unlimited number of deliveries becomes a limit that is never reached" {
	greet_as AMQProxy/3.1.3
	queue declare -u "$proxied" --queue-type quorum --delivery-limit -1 "$q"
	queue declare --queue-type quorum --delivery-limit 2147483647 "$q"
}

@test "an unlimited queue can be declared with and without the proxy, in either order" {
	greet_as AMQProxy/3.1.3
	local options=(--queue-type quorum --delivery-limit -1)
	queue declare -u "$proxied" "${options[@]}" "$q"
	run -0 queue declare "${options[@]}" "$q"
	[ -z "$output" ]
	run -78 queue declare "${options[@]}" --single-active-consumer "$q"
	run -78 queue declare --queue-type quorum --delivery-limit 5 "$q"
	queue declare "${options[@]}" "$q.direct"
	queue declare -u "$proxied" "${options[@]}" "$q.direct"
	queue declare -u "$proxied" --queue-type quorum "$q.direct"
}

@test "a queue without a limit of its own is accepted as unlimited, with a warning" {
	greet_as AMQProxy/3.1.3
	queue declare --queue-type quorum "$q"
	run -0 queue declare -u "$proxied" --queue-type quorum --delivery-limit -1 "$q"
	[[ $output == *"warning: "*"it has no x-delivery-limit, so the broker's default limit applies (20 since RabbitMQ 4.0)" ]]
	queue declare --queue-type classic "$q.classic"
	run -78 queue declare -u "$proxied" --queue-type quorum --delivery-limit -1 "$q.classic"
}

@test "a worker uses quorum retry queues without a warning" {
	greet_as AMQProxy/3.1.3
	local options=(-q "$q" --attempts 2 --delays 100ms --hold 0)
	worker --setup "${options[@]}"
	work-publish -q "$q" job
	run -0 worker -u "$proxied" "${options[@]}" --until-done sh -c '! mkdir once 2>/dev/null'
	[ "${#lines[@]}" -eq 1 ]
	[[ $output == *"it goes to '$q.retry.100ms'" ]]
}

@test "a high version does not promise native retries" {
	greet_as AMQProxy/5.0.0
	run -78 worker -u "$proxied" --setup -q "$q" --retry-type native
	[ "$output" = "worker: --retry-type=native needs RabbitMQ 4.3 or later, this broker is not known to be that; -v shows what it reports" ]
}

@test "a direct reply is not reported as lost" {
	greet_as AMQProxy/3.1.3
	queue declare "$q"
	spawn server worker -u "$proxied" -q "$q" --reply -c 1 -- cat
	await_consumers 30 1 "$q"
	[ "$(rpc-call -q "$q" -W 30 ping)" = ping ]
	expect_status 0 server
	diff /dev/null server.err
}

@test "a peek does not claim that requeues count" {
	greet_as AMQProxy/5.0.0
	fill "$q" 3 --queue-type quorum
	run -0 receive -u "$proxied" -q "$q" --peek
	[[ $output == *"queue '$q' counts each requeue before RabbitMQ 4.3, and drops"* ]]
	await_depth 30 3 "$q"
}

@test "queue info learns the default delivery limit from the management API" {
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL
	greet_as AMQProxy/5.0.0
	queue declare --queue-type quorum "$q"
	same_settings() { [ "$(AMQP_URL=$proxied queue info -J "$q" | jq -c .settings)" = "$(queue info -J "$q" | jq -c .settings)" ]; }
	await 30 same_settings
	AMQP_URL=$proxied run -0 queue info "$q"
	[[ $output != *'version is unknown'* ]]
}

@test "the recipe for TLS through a proxy verifies the broker's own name" {
	"$broker" certs tls
	address=${AMQP_URL##*@} login=${AMQP_URL%@*} cert=tls/server-wrong-host
	port_of() { await_log 'listening on' "$1.err" && sed -n '/listening on/{s/.*://p;q}' "$1.err"; }
	spawn tls socat -d -d "OPENSSL-LISTEN:0,bind=127.0.0.1,fork,verify=0,cert=$cert.pem,key=$cert.key" "TCP:${address%%/*}"
	cat >connect <<-END
		read -r request && read -r blank && printf 'HTTP/1.0 200 OK\r\n\r\n'
		exec socat - TCP:127.0.0.1:$(port_of tls)
	END
	spawn http socat -d -d TCP-LISTEN:0,bind=127.0.0.1,fork 'EXEC:sh connect'
	sed -n '/^## Tunnels/,/^## Slow/{s/rabbit\.example/other.example/; p}' "$tests/../docs/networks.md" >recipe
	spawn forward sh -c "$(sed -n "s/LISTEN:5671/LISTEN:0/; s/proxy\.example/127.0.0.1/; s/3128 &/$(port_of http)/
		s/^socat/exec & -d -d/p" recipe)"
	probe=$(sed -n "s|user:password@localhost:5671|${login#*//}@localhost:$(port_of forward)/${address#*/}|p" recipe)
	run -0 sh -c "$probe --tls-ca tls/ca.pem"
	run -76 sh -c "${probe/other./wrong.} --tls-ca tls/ca.pem"
}
