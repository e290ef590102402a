# SPDX-License-Identifier: MIT
# The management API behind nginx, and behind proxies that fail.
# bats file_tags=slow

# shellcheck disable=SC2030,SC2031,SC2153 # each test is a shell of its own; VHOST is from broker.bash

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	"$broker" certs "$BATS_FILE_TMPDIR/tls"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	PATH=$PATH:/usr/sbin
	command -v nginx >/dev/null || skip "no nginx"
	need_control management ctl
	unset {http,https,all,no}_proxy {HTTPS,ALL,NO}_PROXY SSL_CERT_FILE SSL_CERT_DIR
	tls=$BATS_FILE_TMPDIR/tls direct=$("$broker" management-url)
	read -r http https http2 spare < <(free_ports)
	start_nginx
	export AMQP_MANAGEMENT_URL=http://127.0.0.1:$http
}

teardown() { end_spawned; }

free_ports() {
	/usr/bin/python3 -c 'import socket
servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(4)]
print(*(server.getsockname()[1] for server in servers))'
}

# A path in proxy_pass makes nginx decode %2F and merge slashes.
start_nginx() {
	cat >nginx.conf <<-END
		daemon off; master_process off; pid nginx.pid;
		events {}
		http {
			access_log off;
			$(printf '%s_temp_path temp; ' client_body proxy fastcgi uwsgi scgi)
			server {
				listen 127.0.0.1:$http;
				listen 127.0.0.1:$https ssl;
				listen 127.0.0.1:$http2 ssl http2;
				ssl_certificate $tls/server.pem;
				ssl_certificate_key $tls/server.key;
				location / { proxy_pass $direct/; }
				location /limited/ { if (-e $PWD/limit) { return 429; } proxy_pass $direct/; }
				location /cut/ { if (-e $PWD/cut) { return 444; } proxy_pass $direct/; }
			}
		}
	END
	spawn nginx nginx -p "$PWD" -c nginx.conf -e stderr
	await 5 test -s nginx.pid
}

ready_is() { # COUNT ARG...
	[ "$(queue list "${@:2}" | cut -f 3)" = "$1" ]
}

# nginx turns a listing of the virtual host / into one of all, so these two cases need a broker to themselves.
# bats test_tags=harm
@test "with %2F decoded, a namesake in another virtual host is not listed" {
	name=namesake.$$
	for vhost in / "$VHOST"; do
		queue declare --vhost "$vhost" "$name"
		exchange declare --vhost "$vhost" "$name" direct
		queue bind --vhost "$vhost" "$name" "$name" "key-$vhost"
	done
	queue declare "$name.other"
	exchange declare "$name.other" direct
	seq 500 | send -l --vhost / -q "$name"
	await 60 ready_is 500 --vhost / "$name*"
	run -0 exchange list --vhost / "$name*"
	queue delete --force --vhost / "$name"
	exchange delete --vhost / "$name"
	[ "$(tr '\t' , <<<"$output")" = "$name,direct,durable,queue,$name,key-/," ]
}

# bats test_tags=harm
@test "with %2F decoded, check and wait still find their queue" {
	name=check/$$
	queue declare --queue-type classic "$name*"
	send --vhost / -q "$name" x
	run queue check --vhost / --max-unacked 0 "$name"
	queue delete --force --vhost / "$name"
	[[ $output == "QUEUE OK - $name: ready 1, consumers 0, unacked 0 | "* ]]
	queue declare "$name.other"
	[ "$(queue stat "$name*")" = "$name* 0 0" ]
	queue wait --drained "$name*"
}

@test "a virtual host that the proxy turns into another one is an error, not an empty list" {
	queue declare present
	for glob in present absent; do
		run -76 queue list --vhost "/$VHOST" "$glob"
		[[ $output == *": the reply is about another virtual host; a proxy must not decode %2F (in nginx, give proxy_pass no path)" ]]
	done
	run -76 exchange list --vhost "/$VHOST"
	run -77 queue list --vhost "$VHOST/absent"
	[[ $output == *": there is no virtual host '$VHOST/absent', the user has no permissions for it, or a proxy decodes the %2F in its name" ]]
}

@test "SSL_CERT_FILE and SSL_CERT_DIR name the trusted authorities, unless --tls-ca does" {
	AMQP_MANAGEMENT_URL=https://localhost:$https
	run -76 queue list
	[[ $output == *"; pass the server's CA with --tls-ca, in one file with the broker's if they differ" ]]
	SSL_CERT_FILE=$tls/ca.pem queue list
	SSL_CERT_FILE=$(<"$tls/ca.pem") run -78 queue list
	[[ $output == *": a certificate or key needs a file name, not the file's contents" ]]
	run -78 queue list --tls-ca "$tls/ca.pem" --tls-cert "$tls/client.pem" --tls-key "$(<"$tls/client.key")"
	[[ $output == *'needs a file name'* && $output != *BEGIN* ]]
	mkdir trusted
	cp "$tls/ca.pem" trusted
	openssl rehash trusted
	SSL_CERT_DIR=$PWD/trusted exchange list
	SSL_CERT_FILE=$tls/ca.pem SSL_CERT_DIR=$PWD/trusted run -76 queue list --tls-ca "$tls/other-ca.pem"
}

@test "if the broker and the API have different authorities, the hints lead to one file with both" {
	command -v socat >/dev/null || skip "no socat"
	local address=${AMQP_URL##*@}
	spawn forward socat -d -d "OPENSSL-LISTEN:$spare,bind=127.0.0.1,verify=0,fork,cert=$tls/server-other-ca.pem,key=$tls/server-other-ca.key" \
		"TCP:${address%%/*}"
	await_log 'listening on' forward.err
	queue declare authorities
	AMQP_URL=amqps${AMQP_URL:4:-${#address}}localhost:$spare/${address#*/} AMQP_MANAGEMENT_URL=https://localhost:$https
	run -76 queue stat 'authorit*'
	[[ $output == *"; pass the broker's CA with --tls-ca" ]]
	run -76 queue stat --tls-ca "$tls/other-ca.pem" 'authorit*'
	[[ $output == *"; pass the server's CA with --tls-ca, in one file with the broker's if they differ" ]]
	run -76 queue stat --tls-ca "$tls/ca.pem" 'authorit*'
	[[ $output == *"; pass the broker's CA with --tls-ca, in one file with the management API's if they differ" ]]
	cat "$tls/ca.pem" "$tls/other-ca.pem" >both.pem
	[ "$(queue stat --tls-ca both.pem 'authorit*')" = 'authorities 0 0' ]
}

@test "the hint for --tls-ca is not given for a wrong host name" {
	cp "$tls/ca.pem" .
	openssl req -new -key "$tls/server.key" -subj /CN=elsewhere.example |
		openssl x509 -req -CA ca.pem -CAkey "$tls/ca.key" -CAcreateserial -out elsewhere.pem
	spawn server openssl s_server -www -accept "127.0.0.1:$spare" -cert elsewhere.pem -key "$tls/server.key"
	await_log ACCEPT server.out
	run -76 queue list --management-url "https://127.0.0.1:$spare" --tls-ca ca.pem
	[[ $output == *elsewhere.example* && $output != *--tls-ca* ]]
}

@test "HTTP 429 is temporary" {
	touch limit
	AMQP_MANAGEMENT_URL+=/limited
	run -69 queue list
	[[ $output == *": the server limits the rate of requests (HTTP 429)" ]]
	spawn list queue list --wait
	await_log 'trying again' list.err
	rm limit
	expect_status 0 list
}

@test "a reply that is cut is temporary, over HTTP/2 as over HTTP/1.1" {
	export SSL_CERT_FILE=$tls/ca.pem
	touch cut
	run -69 queue list --management-url "https://127.0.0.1:$https/cut"
	AMQP_MANAGEMENT_URL=https://127.0.0.1:$http2/cut
	run -69 queue list
	spawn list queue list --wait
	spawn sandbox sandbox --wait true
	await_log 'trying again' list.err
	await_log 'trying again' sandbox.err
	rm cut
	expect_status 0 list
	expect_status 0 sandbox
}

@test "a connection closed during the TLS handshake is temporary, a port without TLS is not" {
	for close in 'peer.recv(65536)' 'peer.recv(1)'; do # with unread data, closing sends a reset
		spawn closer /usr/bin/python3 -c "import socket
server = socket.create_server(('127.0.0.1', $spare))
print('listening', flush=True)
peer = server.accept()[0]
$close"
		await_log listening closer.out
		run -69 queue list --management-url "https://127.0.0.1:$spare"
		[[ $output == *": the server closed the connection during the TLS handshake" ]]
		expect_status 0 closer
		rm closer.out
	done
	run -76 queue list --management-url "https://127.0.0.1:$http"
}

@test "a dead proxy is named, but not when no_proxy bypasses it" {
	http_proxy=http://127.0.0.1:$spare run -69 queue list
	[[ $output == *": the proxy in \$http_proxy is unreachable ("*"); set no_proxy to go without it" ]]
	https_proxy=$AMQP_MANAGEMENT_URL run -69 queue list --management-url "https://127.0.0.1:$https"
	[[ $output == *" (through the proxy in \$https_proxy)" ]]
	http_proxy=$AMQP_MANAGEMENT_URL no_proxy=127.0.0.1 run -69 queue list --management-url "http://127.0.0.1:$spare"
	[[ $output == *": nothing listens there "* ]]
}

@test "a key that libcurl cannot load gives 78, and one in base64 is not repeated" {
	local option key
	AMQP_MANAGEMENT_URL=https://localhost:$https key=$(base64 -w0 "$tls/client.key")
	local files=(--tls-ca "$tls/ca.pem" --tls-cert "$tls/client.pem" --tls-key "$tls/client.key")
	local shown="https://localhost:$https: cannot open ${key::12}...: +([A-Za-z ]); a certificate or key needs a file name, not the file's contents"
	queue list "${files[@]}"
	run -78 queue list "${files[@]}" --tls-key missing.key
	[[ $output == *missing.key* ]]
	for option in tls-ca tls-cert tls-key; do
		run -78 queue list "${files[@]}" "--$option" "$key"
		[[ $output == *$shown ]]
	done
	SSL_CERT_FILE=$key run -78 queue list
	[[ $output == *$shown ]]
	send -q inherits m
	run worker -q inherits -c 1 --pass-url --management-url "$AMQP_MANAGEMENT_URL" "${files[@]}" --tls-key "$key" -- queue list
	[[ $output == *$shown* ]]
}
