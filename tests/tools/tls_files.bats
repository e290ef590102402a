# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Certificates and keys that are not PEM: the error names the format, and its command converts the file.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() {
	new_vhost
	"$BATS_TEST_DIRNAME/../../scripts/certs" "$BATS_FILE_TMPDIR/tls"
}

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	cp "$BATS_FILE_TMPDIR"/tls/{ca.pem,client.pem,client.key,server.key} .
}

# The files are loaded once the socket is connected.  The broker's plain port then ends the handshake.
try() { send -u "amqps://${AMQP_URL##*@}" -q tls_files "$@" x; } # OPTION...

accepts() { # OPTION...
	run ! try "$@"
	[ "$status" != 78 ]
}

refuses() { # REASON OPTION...
	run -78 try "${@:2}"
	[[ $output == *": $1" ]]
}

# Checks the error for the file after the last option, and then uses the output of the command that it names.
converts() { # FORMAT COMMAND OPTION... FILE
	local file=${*: -1} password=()
	refuses "it is $1, but PEM is needed; convert it with '$2'" "${@:3}"
	[[ $2 == *x509* ]] || password=(-passin pass:sesame)
	$2 "${password[@]}" <"$file" >converted
	accepts "${@:3:$#-3}" converted
}

@test "DER and PKCS#12 are named, with a command that converts them" {
	openssl x509 -in ca.pem -outform DER -out ca.der
	openssl x509 -in client.pem -outform DER -out client.der
	openssl pkey -in client.key -outform DER -out key.der
	openssl pkcs8 -topk8 -in client.key -outform DER -passout pass:sesame -out encrypted.der
	openssl pkcs12 -export -in client.pem -inkey client.key -certfile ca.pem -passout pass:sesame -out client.p12
	converts 'a certificate in DER format' 'openssl x509 -inform DER' --tls-ca ca.der
	converts 'a certificate in DER format' 'openssl x509 -inform DER' --tls-key client.key --tls-cert client.der
	converts 'a key in DER format' 'openssl pkey -inform DER' --tls-cert client.pem --tls-key key.der
	converts 'a key in DER format' 'openssl pkey -inform DER' --tls-cert client.pem --tls-key encrypted.der
	converts 'in PKCS#12 format' 'openssl pkcs12 -nodes' --tls-ca client.p12
	converts 'in PKCS#12 format' 'openssl pkcs12 -nodes' --tls-cert client.p12
	converts 'in PKCS#12 format' 'openssl pkcs12 -nodes' --tls-cert client.pem --tls-key client.p12
}

@test "a file that lacks the certificate or the key says which" {
	: >empty
	openssl req -new -key client.key -subj /CN=client -out request.pem
	refuses 'it contains no certificate in PEM format' --tls-ca empty
	refuses 'it contains no certificate in PEM format' --tls-cert client.key --tls-key client.pem
	refuses 'it contains no certificate in PEM format' --tls-cert request.pem --tls-key client.key
	refuses 'it contains no private key in PEM format' --tls-cert client.pem --tls-key ca.pem
	refuses 'it contains no private key in PEM format, and no key file was given' --tls-cert client.pem
	refuses 'it is a directory, but a file in PEM format is needed' --tls-ca .
	refuses 'No such file or directory' --tls-cert client.pem --tls-key absent
}

@test "damaged PEM is named, but well-formed PEM keeps the reason of OpenSSL" {
	local damaged='its PEM text is incomplete or damaged, or has lost its line breaks'
	head -n 2 client.key >cut.key
	tr '\n' ' ' <ca.pem >joined.pem
	refuses "$damaged" --tls-cert client.pem --tls-key cut.key
	refuses "$damaged" --tls-ca joined.pem
	refuses 'key values mismatch' --tls-cert client.pem --tls-key server.key
}

@test "a file's contents in place of its name are refused, and never repeated" {
	local key option parameter needed="needs a file name, not the file's contents"
	key=$(<client.key)
	for option in tls-ca tls-cert tls-key cacert cert key; do
		run -78 try "--$option" "$key"
		[[ $output == *"$needed" && $output != *BEGIN* ]]
	done
	run -78 try --tls-cert client.pem --tls-key="Bag Attributes $key"
	[[ $output == "send: cannot connect to "+([^ ])": a certificate or key $needed" ]]
	for parameter in cacertfile certfile keyfile; do
		run -78 send -u "amqps://${AMQP_URL##*@}?$parameter=$(jq -sRr @uri client.key)" x
		[[ $output == *"$needed" && $output != *BEGIN* ]]
	done
	AMQP_URL="amqps://127.0.0.1:1?keyfile=$key" run -78 send x
	[ "$output" = "send: cannot use the URL of AMQP_URL: a certificate or key needs a file name, not the file's contents" ]
	run -64 move --target-url "amqps://127.0.0.1:1?keyfile=$key" tls_files
	[[ $output == *"$needed"* && $output != *BEGIN* ]]

	mkdir rmq-tools
	(umask 077 && printf '[a]\ntls-key = %s\n' "$key" >rmq-tools/config)
	XDG_CONFIG_HOME=$PWD run -78 send --context a x
	[[ $output == "send: cannot use line 3 of $PWD/rmq-tools/config: "* && $output != *"$(sed -n 2p client.key | cut -c -20)"* ]]

	# shellcheck disable=SC2016 # for the terminal's shell
	run on_terminal 'echo x | send --tls-key "$(cat client.key)" --cert="$(cat client.pem)"'
	[[ $output == *'nothing to send: '* && $output != *BEGIN* ]]

	mv client.key ./--BEGIN.key
	accepts --tls-cert client.pem --tls-key ./--BEGIN.key
}

@test "only the first 12 characters of a key in base64 are shown" {
	local key option advice="; a certificate or key needs a file name, not the file's contents"
	for key in "$(base64 -w0 client.key)" "$(base64 client.key)" "$(sed /^-/d client.key)"; do
		for option in tls-ca tls-cert tls-key; do
			run -78 try "--$option" "$key"
			[[ $output == "send: cannot connect to "+([^ ])": cannot open ${key::12}...: "+([A-Za-z ])"$advice" ]]
		done
	done
	run -78 send -u "amqps://${AMQP_URL##*@}?keyfile=$(printf %s "$key" | jq -sRr @uri)" x
	[[ $output == *" ${key::12}...: "*"$advice" ]]

	export key
	# shellcheck disable=SC2016 # for the terminal's shell
	run on_terminal 'echo x | send --tls-key "$key" --cert="$key" --tls-ca "$key"'
	[[ $output == *'nothing to send: '* && $output != *"${key::13}"* ]]
	run on_terminal "echo x | send -u amqps://127.0.0.1?keyfile=$(base64 -w0 client.key)"
	[[ $output == *'nothing to send: '* && $output != *keyfile* ]]
}

@test "a long name that could be base64 is used if it exists, and shown whole if it is clearly a name" {
	local name long
	long=$(printf 'key%.0s' {1..20})
	for name in "${long:1}" "/$long" "$long.pem"; do
		run -78 try --tls-cert client.pem --tls-key "$name"
		[[ $output == *"cannot use the key in $name: No such file or directory" ]]
	done
	run -78 try --tls-cert client.pem --tls-key "$long"
	[[ $output == *'cannot open keykeykeykey...: No such file or directory; '* ]]
	cp client.key "$long"
	accepts --tls-cert client.pem --tls-key "$long"
}

@test "PEM from a pipe is accepted, and a FIFO that was refused is not opened again" {
	accepts --tls-ca <(cat ca.pem) --tls-cert <(cat client.pem) --tls-key <(cat client.key)
	mkfifo fifo
	openssl x509 -in ca.pem -outform DER >fifo &
	run -78 timeout --foreground 60 send -u "amqps://${AMQP_URL##*@}" -q tls_files --tls-ca fifo x
	[[ $output == *'cannot read certificates from fifo: '* ]]
}
