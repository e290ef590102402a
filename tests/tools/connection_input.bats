# SPDX-License-Identifier: MIT
# URLs, configuration files and password files as people type and save them.

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }
teardown() { end_spawned; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export HOME=$PWD
	unset XDG_CONFIG_HOME AMQP_CONTEXT
	umask 077
	mkdir -p .config/rmq-tools
	config=$HOME/.config/rmq-tools/config
	login=${AMQP_URL#*://} login=${login%%@*}
	password=${login#*:}
	without_password=amqp://${login%%:*}@${AMQP_URL##*@}
}

sends_silently() { # OPTION...
	run -0 send -q typed "$@" x
	[ -z "$output" ]
}

@test "-k is accepted with an amqp:// URL" {
	sends_silently -k
}

# bats test_tags=slow
@test "white space and quotes around a URL are ignored" {
	for url in "$AMQP_URL"$'\r' " $AMQP_URL " "\"$AMQP_URL\""$'\r' "'$AMQP_URL'" "\"$AMQP_URL\", \"$AMQP_URL\""; do
		sends_silently -u "$url"
		AMQP_URL=$url sends_silently
	done
}

@test "a password that could be a port and a virtual host is not shown" {
	run -64 send -u "amqp://guest:12/Secret@${AMQP_URL##*@}" x
	[[ $output == *"it is not clear where the password ends (in a password write / as %2f, "* ]]
	[[ $output != *Secret* && $output != *12* ]]
}

@test "the configuration may have a BOM, CRLF, comments, quotes and ~" {
	echo "$password" >'p w'
	printf '%s\r\n' $'\xef\xbb\xbf[prod] # live' '; the broker' "url = \"$without_password\" ; main" \
		"  password-file = '~/p w'" 'heartbeat = 10 # seconds' >"$config"
	sends_silently --context prod
}

@test "a command in the configuration keeps its ; and #" {
	echo "$password" >'#'
	printf '%s\n' '[prod]' "url = $without_password" 'password-command = find # -exec cat {} ;' >"$config"
	sends_silently --context prod
}

@test "a repeated section is named, and the first one is used" {
	printf '%s\n' '[prod]' "url = $AMQP_URL" '' '[prod]' 'vhost = other' >"$config"
	run -0 send --context prod -q typed x
	[ "$output" = "send: warning: [prod] is repeated in line 4 of $config; only the section in line 1 is used" ]
}

@test "the port in a context's server wins over the global port" {
	address=${AMQP_URL##*@} address=${address%%/*}
	[[ $address == *:* ]] || address+=:5672
	printf '%s\n' "url = $AMQP_URL" 'port = 5879' '[prod]' "server = $address" >"$config"
	sends_silently --context prod
}

@test "a password from a Windows editor is the clean one" {
	for form in "$password" "$password"$'\r\n' $'\xef\xbb\xbf'"$password"$'\r\n\r\n'; do
		printf %s "$form" >secret
		sends_silently -u "$without_password" --password-file secret
		sends_silently -u "$without_password" --password-command 'cat secret'
	done
}

@test "a blank or a legacy encoding in a password is named" {
	printf '%s \r\n' "$password" >secret
	run -77 send --password-file secret x
	[ "${lines[0]}" = "send: warning: the password begins or ends with a blank or control character" ]
	printf 'gr\374n\r\n' >secret
	run -77 send --password-file secret x
	[ "${lines[0]}" = "send: warning: the password is not UTF-8" ]
}

@test "UTF-16 is named" {
	echo '[prod]' | iconv -t UTF-16 >"$config"
	for option in --context=prod --password-file="$config"; do
		run -78 send "$option" x
		[[ $output == *"it is UTF-16 text; save it as UTF-8"* ]]
	done
}

@test "semicolons separate URLs, as for Celery" {
	sends_silently -u "amqp://guest:guest@127.0.0.1:1//;$AMQP_URL"
	AMQP_URL="amqp://127.0.0.1:1?heartbeat=5; amqp://127.0.0.1:1,$AMQP_URL;amqp://127.0.0.1:1" sends_silently
	run -78 send -u "amqps://${AMQP_URL##*@}?cacertfile=absent;amqps://app:secret@127.0.0.1:1?cacertfile=absent" x
	[[ $output == *'cannot read certificates from absent: '* ]]
}

@test "a list with semicolons is hidden among the arguments" {
	mkfifo fifo
	spawn sender send -q listed -l -f fifo -u "amqp://a:Secret@127.0.0.1:1//;amqp://b:Secret@127.0.0.1:1//;$AMQP_URL"
	exec 7>fifo
	echo one >&7
	await 30 holds 1 listed
	# shellcheck disable=SC2154 # set by spawn
	grep -aq 'amqp://a:xxxxxx@127.0.0.1:1//;amqp://b:xxxxxx@127.0.0.1:1//;amqp' "/proc/$sender_pid/cmdline"
	exec 7>&-
	expect_status 0 sender
}

@test "a password or a connection's name may still contain a semicolon and a URL" {
	run -77 send -u "amqp://guest:a;amqp://b@${AMQP_URL##*@}" x
	sends_silently -u "$AMQP_URL?connection_name=a;amqp://not:a:url"
}

@test "a path beyond the virtual host is refused with both remedies" {
	local encode='a / in the name of a virtual host must be written as %2f'
	for path in %2f/messages shop/; do
		run -64 send -u "amqp://127.0.0.1:1/$path" x
		[[ $output == *"the path must end after the virtual host, so remove its last / and what follows; $encode"* ]]
	done
	run -64 send -u amqp://127.0.0.1:1//shop x
	[[ $output == *"$encode"* && $output != *remove* ]]
}

@test "the login of the next URL does not become a part of the connection's name" {
	sends_silently -u "amqp://guest:guest@127.0.0.1:1/?connection_name=app;$AMQP_URL?connection_name=app"
}
