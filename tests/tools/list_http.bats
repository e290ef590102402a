# SPDX-License-Identifier: MIT
# How listings find the management API, log in there, and deal with wrong replies. Needs no broker.
# bats file_tags=slow

bats_require_minimum_version 1.5.0
load ../broker

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	# The default ports are used on a loopback address where no real broker is likely to be.
	host=127.58.70.$((1 + $$ % 250))
	export AMQP_URL=amqp://me:pw@$host no_proxy='*' XDG_CONFIG_HOME=$PWD
	unset AMQP_MANAGEMENT_URL AMQP_CONTEXT
	umask 077
	spawn mock /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await 5 test -s mock.out
	api=http://127.0.0.1:$(cat mock.out)
}

teardown() { end_spawned; }

serve_default_port() { # PORT [CERTIFICATES]
	spawn default /usr/bin/python3 "$tests/helpers/management_mock.py" "$host" "$@"
	await 5 grep -q . default.out default.err
	[ -s default.out ] || skip "cannot listen on $host:$1"
}

last_request() { tail -n 1 mock.out; }

fails() { # STATUS BEHAVIOUR REASON
	run "-$1" queue list -W 60 --management-url "$api/$2"
	[ "$output" = "queue list: cannot list queues at $api/$2: $3" ]
}

@test "the address is derived from the AMQP URL, and each host is tried" {
	serve_default_port 15672
	run -0 queue list -u "amqp://me:pw@$host:5672/a%2Fb"
	[ "$(tail -n 1 default.out)" = "/api/queues/a%2Fb Basic bWU6cHc=" ]
	spawn second /usr/bin/python3 "$tests/helpers/management_mock.py" "${host/.70./.71.}" 15672
	await 5 test -s second.out
	kill "$default_pid"
	await_end "$default_pid"
	run -0 queue list -u "$AMQP_URL,${host/.70./.71.}"
	run -69 queue list
	[[ $output == *"$host:15672: nothing listens there (enable the plugin rabbitmq_management, or use --management-url)" ]]
}

@test "amqps means https, with the same TLS options" {
	"$broker" certs tls
	serve_default_port 15671 tls
	chmod 600 tls/client.key
	client=(--tls-cert tls/client.pem --tls-key tls/client.key)
	named="amqps://me:pw@$host?server_name_indication=localhost"
	run -76 queue list -u "$named" "${client[@]}" --tls-ca tls/other-ca.pem
	run -76 queue list -u "amqps://me:pw@$host" "${client[@]}" --tls-ca tls/ca.pem
	[ "$(wc -l <default.out)" -eq 1 ]
	run -0 queue list -u "$named" "${client[@]}" --tls-ca tls/ca.pem
	run -0 queue list -k "${client[@]}" --management-url "https://$host:15671"
	[ "${lines[0]}" = "queue list: warning: the broker's certificate is not verified" ]
	run -78 queue list -u "$named" --management-url "$api"
	[[ $output == *"the login of an amqps:// URL is never sent over http://; use https://, or give this URL a user and password of its own" ]]
}

@test "a missing or refused client certificate is no outage" {
	"$broker" certs tls
	chmod 600 tls/client*.key
	spawn secure /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0 tls
	await 5 test -s secure.out
	list=(queue list --tls-ca tls/ca.pem --management-url "https://127.0.0.1:$(cat secure.out)")
	for _ in {1..5}; do # the server's reset comes before or after the request is written
		run -76 "${list[@]}"
		[[ $output == *': the server refuses TLS: certificate required' ]]
	done
	run -76 "${list[@]}" --tls-cert tls/client-other-ca.pem --tls-key tls/client-other-ca.key
	[[ $output == *': the server refuses TLS: unknown ca' ]]
	run -0 "${list[@]}" --tls-cert tls/client.pem --tls-key tls/client.key
}

@test "an expired client certificate is not blamed on the server's under TLS 1.2" {
	"$broker" certs tls
	chmod 600 tls/*.key
	listener=OPENSSL-LISTEN:0,bind=127.0.0.1,fork,max-version=TLS1.2,cafile=tls/ca.pem,cert=tls/server.pem,key=tls/server.key
	spawn secure socat -d -d "$listener" "TCP:${api#*//}"
	await_log 'listening on' secure.err
	list=(queue list --tls-ca tls/ca.pem --management-url "https://127.0.0.1:$(sed -n '/listening on/{s/.*://p;q}' secure.err)")
	run -76 "${list[@]}" --tls-cert tls/server-expired.pem --tls-key tls/server-expired.key
	[[ $output == *': the server refuses TLS: certificate expired' && $output != *'SSL certificate verification failed'* ]]
	run -0 "${list[@]}" --tls-cert tls/client.pem --tls-key tls/client.key
}

@test "a reset after the TLS handshake is temporary if the server sends no alert" {
	"$broker" certs tls
	spawn closer /usr/bin/python3 -c "import socket, ssl, struct
context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
context.load_cert_chain('tls/server.pem', 'tls/server.key')
server = context.wrap_socket(socket.create_server(('127.0.0.1', 0)), server_side=True)
print(server.getsockname()[1], flush=True)
while True:
    with server.accept()[0] as peer:
        peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))"
	await 5 test -s closer.out
	run -69 queue list --tls-ca tls/ca.pem --management-url "https://127.0.0.1:$(cat closer.out)"
}

@test "an expired certificate is not blamed on a missing CA, but one of another CA is" {
	"$broker" certs tls
	for cert in expired other-ca; do
		listener=OPENSSL-LISTEN:0,bind=127.0.0.1,fork,verify=0,cert=tls/server-$cert.pem,key=tls/server-$cert.key
		spawn "${cert/-/_}" socat -d -d "$listener" "TCP:${api#*//}"
		await_log 'listening on' "${cert/-/_}.err"
		url=https://127.0.0.1:$(sed -n '/listening on/{s/.*://p;q}' "${cert/-/_}.err")
		run -76 queue list --tls-ca tls/ca.pem --management-url "$url"
		echo "$output" >"$cert"
	done
	grep 'certificate has expired$' expired
	grep "pass the server's CA with --tls-ca" other-ca
}

@test "a management URL on the AMQP host may have a certificate for the server name, or for that host" {
	"$broker" certs tls
	for cert in server server-wrong-host; do
		listener=OPENSSL-LISTEN:0,bind=127.0.0.1,fork,verify=0,cert=tls/$cert.pem,key=tls/$cert.key
		spawn "${cert//-/_}" socat -d -d "$listener" "TCP:${api#*//}"
		await_log 'listening on' "${cert//-/_}.err"
		url=https://localhost:$(sed -n '/listening on/{s/.*://p;q}' "${cert//-/_}.err")
		list=(queue list --tls-ca tls/ca.pem --management-url "$url/path")
		run -0 "${list[@]}" -u 'amqps://me:pw@localhost:1?server_name_indication=other.example'
		[ "$(last_request)" = "/path/api/queues/%2F Basic bWU6cHc=" ]
	done
	run -76 "${list[@]}" -u 'amqps://me:pw@localhost:1?server_name_indication=third.example'
	[[ $output == *third.example* ]]
	run -76 "${list[@]}" -u "amqps://me:pw@$host:1?server_name_indication=other.example"
	[ "$(wc -l <mock.out)" -eq 3 ]
}

@test "the attempt under the server name uses a proxy exactly if the first attempt did" {
	"$broker" certs tls
	cert=tls/server-wrong-host
	spawn front socat -d -d "OPENSSL-LISTEN:0,bind=127.0.0.1,fork,verify=0,cert=$cert.pem,key=$cert.key" "TCP:${api#*//}"
	spawn proxy /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await_log 'listening on' front.err
	await 5 test -s proxy.out
	address=localhost:$(sed -n '/listening on/{s/.*://p;q}' front.err)
	list=(env "https_proxy=http://127.0.0.1:$(cat proxy.out)" queue list --tls-ca tls/ca.pem
		--management-url "https://$address" -u 'amqps://me:pw@localhost:1?server_name_indication=other.example')
	no_proxy=localhost run -0 "${list[@]}"
	run -1 grep CONNECT proxy.out
	no_proxy=other.example run -0 "${list[@]}"
	[ "$(grep -cx "CONNECT $address" proxy.out)" -eq 2 ]
}

@test "the default address uses no proxy" {
	serve_default_port 15672
	http_proxy=$api no_proxy=other.example run -0 queue list
	[ "$(wc -l <mock.out)" -eq 1 ]
}

@test "replies may be compressed, and the size limit counts decoded bytes" {
	run -0 queue list --management-url "$api/gzip"
	[[ $output == q$'\t'* && $(last_request) == compressed ]]
	fails 76 huge/gzip "the reply is larger than 64 MiB"
	[ "$(last_request)" = compressed ]
}

@test "a character set as the Content-Encoding costs one further request" {
	run -0 queue list --management-url "$api/charset"
	[[ $output == q$'\t'* ]]
	[ "$(grep -c /charset/ mock.out)" -eq 2 ]
}

@test "beside amqps, http gets only a login of its own" {
	token=e30.$(printf '{"exp":4102444800}' | base64).old
	for password in pw "$token"; do
		secure=amqps://me:${password//=/%3D}@$host
		queue list -u "$secure" --management-url "http://ops:own@${api#*//}"
		run -77 queue list -u "$secure" --management-url "http://ops:own@${api#*//}/expires"
	done
	[ "$(sed '1d; s/^[^ ]* //' mock.out | sort -u)" = "Basic $(printf ops:own | base64)" ]
	for url in "http://ops@${api#*//}" "http://@${api#*//}" "$api/a@b" "$api/?a:b@c"; do
		run -78 queue list -u "$secure" --management-url "$url"
	done
}

@test "a whole URL comes from an option, the environment or a context" {
	mkdir rmq-tools
	printf '%s\n' "management-url = $api/global" '[a]' "url = $AMQP_URL" "management-url = $api/context/api/" \
		'[b]' "url = $AMQP_URL" >rmq-tools/config
	export AMQP_MANAGEMENT_URL=$api/variable
	run -0 queue list -v
	[[ $output == "queue list: GET $api/variable/api/queues/%2F?page=1&page_size=500&"* ]]
	queue list --management-url "$api/option/#/queues"
	[[ $(last_request) == /option/api/queues/* ]]
	queue list --context a
	[[ $(last_request) == /context/api/queues/* ]]
	# The login for one broker does not go to the API of another.
	serve_default_port 15672
	queue list --context b
	queue list -u "$AMQP_URL/other"
	[ "$(grep -c ^/api/ default.out)" -eq 2 ]
}

@test "a login in the management URL is used and never shown" {
	run -69 queue list --management-url "http://ops:a%2Fb@${api#*//}/down"
	[[ $output == "queue list: cannot list queues at $api/down: "* ]]
	[[ $(last_request) == *" Basic $(printf ops:a/b | base64)" ]]
	run -78 queue list --management-url "http://ops:a/b@${api#*//}"
	[ "$output" = "queue list: cannot use the management URL: a / ? # or @ in its password must be percent-encoded" ]
	run -78 queue list --management-url "${api#*//}"
	[[ $output == *"it must begin with http:// or https://" ]]
	run -78 queue list --management-url http://
	[[ $output == *"it names no host" ]]
}

@test "a token is a bearer token, and is fetched again when it is refused" {
	token=e30.$(printf '{"exp":4102444800}' | base64)
	echo "if [ -e asked ]; then echo $token.new; else touch asked; echo $token.old; fi" >token.sh
	spawn list queue list --watch=100ms --management-url "$api/expires" --password-command 'sh token.sh'
	await_log "Bearer $token.new" mock.out
}

@test "replies that are not the API's each get a clear line" {
	fails 76 html "the reply is not from RabbitMQ's management API; check --management-url (HTTP 200)"
	fails 76 other "the reply is not from RabbitMQ's management API; check --management-url"
	fails 76 huge "the reply is larger than 64 MiB"
	fails 76 long-token "the token or password is too long for the server (HTTP 431); use one below 4 KB, or put another login into --management-url"
	fails 69 down "the server reports an error (HTTP 503)"
	fails 76 redirect "redirects are not followed; give the final address to --management-url"
	[[ $(last_request) == /redirect/* ]]
	run -76 queue list --management-url "$api/endless"
	[ "$output" = "queue list: cannot list more than 1000000 queues" ]
}

@test "the zeros of a queue without a sample or a quorum are unknown" {
	for behaviour in stateless:unknown partial:unknown minority:unknown frozen:0; do
		run -0 queue list -u "$AMQP_URL:1" --management-url "$api/${behaviour%:*}"
		[ "$(cut -f 4 <<<"$output")" = "${behaviour#*:}" ]
	done
}

@test "a number that is too large spoils only its own value" {
	[ "$(queue list --management-url "$api/overflow" | cut -f 1,3-5)" = $'"1e999\tunknown\t2\tunknown' ]
}

@test "absent statistics are unknown, and the rate out counts what left the queue" {
	run -0 queue list --management-url "$api/rates"
	[ "$output" = $'q\tunknown\tunknown\tunknown\tunknown\t2.4\t1.5' ]
	run -0 queue list -J --management-url "$api/rates"
	[[ $output == *'"ready":null,"unacked":null,"consumers":null,"rate_in":2.4,"rate_out":1.5,"held":null,"messages_delayed":null,"messages_dlx":null}' ]]
	run -0 on_terminal "queue list --management-url $api"
	[ "${lines[1]}" = 'q      classic      3        ?          ?     ?      ?' ]
}

@test "with statistics disabled, a queue that the broker fails to count is still listed" {
	[ "$(queue list --management-url "$api/disabled" | cut -f 1,3)" = $'a\tunknown\nb\t3' ]
}

@test "no row is missed when a queue is deleted between two pages" {
	queue list --management-url "$api/shrinks-once" | cut -f 1 | diff - <(seq -f q%04g 1199)
	run -0 --separate-stderr queue list --management-url "$api/shrinks"
	[ "$stderr" = "queue list: warning: queues are being deleted, so the list may be incomplete" ]
}

@test "--watch outlasts an outage and says so" {
	spawn list queue list --watch=100ms --management-url "$api/flaky"
	await 5 awk 'END { exit NR < 2 }' list.out
	[[ $(cat list.err) == *"(HTTP 503); trying again" ]]
}

@test "--watch outlasts a node that knows no virtual host while it restarts" {
	spawn list queue list --watch=100ms --management-url "$api/restarts"
	await 5 awk 'END { exit NR < 2 }' list.out
	[[ $(cat list.err) == *"there is no virtual host"*"; trying again" ]]
}

@test "an unusable libcurl is named" {
	: >libcurl.so.4
	LD_LIBRARY_PATH=$PWD run -69 queue list --management-url "$api"
	[[ $output == "queue list: cannot use the management API without libcurl: "*libcurl.so.4*"; install it" ]]
}
