# SPDX-License-Identifier: MIT
# The static rmq in a root that has nothing else but a static shell (busybox) and /dev/null.
# bats file_tags=slow,weekly

bats_require_minimum_version 1.5.0
load ../broker

in_root() { # COMMAND...
	local -a own=(--mount)
	[ "$(id -u)" -eq 0 ] || own+=(--map-root-user)
	unshare "${own[@]}" sh -c 'mount --bind /dev/null root/dev/null &&
		exec unshare --root=root --wd=/ /bin/sh -c "PATH=/bin exec \"\$@\"" sh "$@"' sh "$@"
}

make_root() {
	mkdir -p root/{bin,dev,etc}
	touch root/dev/null
	cp "$BATS_FILE_TMPDIR"/{rmq,busybox} root/bin/
	ln -s busybox root/bin/sh
	ln -s busybox root/bin/grep
}

# The package would replace the system's own busybox, so it is only unpacked, unless it is installed already.
get_busybox() {
	dpkg-query -L busybox-static 2>/dev/null | grep -m 1 '/bin/busybox$' | xargs -I {} cp {} .
	[ ! -e busybox ] || return 0
	apt-get -q download busybox-static && dpkg-deb -x busybox-static_*.deb unpacked &&
		find unpacked -type f -path '*/bin/busybox' -exec cp {} . \;
}

# Prints why the tests cannot run here, if so. A build that breaks is a failure.
prepare() {
	local file status=0
	unshare --mount true || unshare --mount --map-root-user true || { echo 'no mount namespaces'; return; }
	file=$("$tests/../scripts/static" 2>log) || status=$?
	cat log >&2
	case $status in
	0) cp "$file" "${file%/bin/rmq}/link.map" . ;;
	69 | 77) echo "the static rmq needs Debian's or Ubuntu's archive: $(grep -m 1 '^E:' log || tail -n 1 log)"; return ;;
	*) return "$status" ;;
	esac
	get_busybox >&2 || { echo 'busybox-static cannot be downloaded'; return; }
	make_root
	in_root true || echo 'no change of the root directory'
}

setup_file() {
	cd "$BATS_FILE_TMPDIR" || return
	obstacle=$(prepare)
	export obstacle
	new_vhost
}

setup() {
	[ -z "$obstacle" ] || skip "$obstacle"
	[[ $AMQP_URL == *@@(127.0.0.1|localhost):* ]] || skip "the root has no resolver for a remote broker"
	cd "$BATS_TEST_TMPDIR" || return
	make_root
	unset SSL_CERT_FILE SSL_CERT_DIR
	export no_proxy='*'
}

teardown() { end_spawned; }

need_management() {
	need_control management
	AMQP_MANAGEMENT_URL=$("$broker" management-url)
	export AMQP_MANAGEMENT_URL
}

@test "the file is under 12 MB" {
	[ "$(stat -c %s root/bin/rmq)" -lt 12000000 ]
}

@test "the README's check in CI passes" {
	need_management
	sed -n '/^rmq sandbox /,/^```/p' "$tests/../README.md" | sed '$d' >root/example
	run -0 in_root sh /example
	[ "$output" = passed ]
}

@test "the management API's replies may be compressed" {
	spawn mock /usr/bin/python3 "$tests/helpers/management_mock.py" 127.0.0.1 0
	await 5 test -s mock.out
	run -0 in_root rmq queue list --management-url "http://127.0.0.1:$(<mock.out)/gzip"
	[[ $output == q$'\t'* && $(tail -n 1 mock.out) == compressed ]]
}

@test "the single file has the manual, the links, the licenses and gzip" {
	[[ $(in_root rmq help tutorial) == '# Tutorial'* ]]
	[[ $(in_root rmq help undo) == *'rmq help backups '*'Undo a discard'* ]]
	in_root rmq unpack /
	grep -q 'Daniel Stenberg' root/share/doc/rmq-tools/licenses/libcurl
	echo first >root/app.log
	in_root send -q static.log -l --follow=once -f app.log --checkpoint state
	echo second >>root/app.log
	gzip <root/app.log >root/app.log.1.gz
	echo third >root/new
	mv root/new root/app.log
	in_root send -q static.log -l --follow=once -f app.log --checkpoint state
	[ "$(in_root receive -q static.log --until-empty)" = $'first\nsecond\nthird' ]
}

@test "the single file has PCRE2, with its license and that of its JIT compiler" {
	printf '1 a\n\tb\n2 c\n' | in_root rmq send -q static.joined -l --multiline '^\d+(?= )'
	[ "$(in_root rmq receive -q static.joined --until-empty -F '<%s>')" = $'<1 a\n\tb><2 c>' ]
	in_root rmq unpack /
	grep -q 'University of Cambridge' root/share/doc/rmq-tools/licenses/libpcre2
	grep -q 'Zoltan Herczeg' root/share/doc/rmq-tools/licenses/libpcre2
}

@test "the notice offers glibc's source, and the SPDX list has the version of every archive that was linked" {
	in_root rmq unpack /
	grep -q '^Source offer' root/share/doc/rmq-tools/licenses/NOTICE
	"$tests/../scripts/sbom" 1 0 root/bin/rmq >list
	grep -q '"name": "curl", "versionInfo": "[0-9]' list
	archives=$(grep -o '^/[^(]*\.a' "$BATS_FILE_TMPDIR/link.map" | grep -v /libcurl.a | sort -u)
	[[ $archives == */libc.a* ]]
	for archive in $archives; do
		if [[ $archive == */libgcc*.a ]]; then # the compiler may come from no package
			[ "${archive%/*}/libgcc.a" -ef "$(gcc -print-libgcc-file-name)" ]
			version=$(gcc -dumpfullversion)
			grep -F "\"name\": \"gcc-${version%%.*}\", \"versionInfo\": \"$version\"" list
			continue
		fi
		owner=$(dpkg-query -S "$(realpath "$archive")")
		grep -F "$(dpkg-query -W -f '"name": "${source:Package}", "versionInfo": "${source:Version}"' "${owner%: *}")" list
	done
}

@test "AMQP and the management API trust the CA certificates of Debian, Alpine and Fedora" {
	need_management
	need_control tls
	certs=$("$broker" tls-dir)
	spawn front socat -d -d "OPENSSL-LISTEN:0,bind=127.0.0.1,fork,verify=0,cert=$certs/server.pem,key=$certs/server.key" \
		"TCP:${AMQP_MANAGEMENT_URL#*://}"
	await_log 'listening on' front.err
	https=https://localhost:$(sed -n '/listening on/{s/.*://p;q}' front.err)
	amqps=$("$broker" tls-url "$VHOST")
	run -76 in_root rmq send -u "$amqps" -q static.tls refused
	run -76 in_root rmq queue list --management-url "$https"
	for file in ssl/certs/ca-certificates.crt ssl/cert.pem pki/tls/certs/ca-bundle.crt \
		pki/ca-trust/extracted/pem/tls-ca-bundle.pem; do
		install -D "$certs/ca.pem" "root/etc/$file"
		in_root rmq send -u "$amqps" -q static.tls trusted
		in_root rmq queue list --management-url "$https" | grep static.tls
		cp "$certs/other-ca.pem" root/
		run -76 in_root rmq send -u "$amqps" --tls-ca other-ca.pem -q static.tls refused
		run -76 in_root rmq queue list --management-url "$https" --tls-ca other-ca.pem
		rm "root/etc/$file"
	done
	cp "$certs/ca.pem" root/
	SSL_CERT_FILE=/ca.pem in_root rmq send -u "$amqps" -q static.tls trusted
}

# A lookup that followed nsswitch.conf would find no module, and so no host.
@test "no lookup uses the modules that nsswitch.conf names" {
	need_management
	echo 'hosts: mdns4' >root/etc/nsswitch.conf
	echo '127.0.0.1 rabbit' >root/etc/hosts
	address=${AMQP_URL##*@}
	address=rabbit:${address#*:}
	in_root rmq send --server "${address%%/*}" -q static.names x
	in_root rmq queue list --management-url "http://rabbit:${AMQP_MANAGEMENT_URL##*:}" | grep static.names
	# Without a user, this is a valid URL only if the host exists; the broker then refuses the virtual host.
	run in_root rmq send -u "amqp://${address%%/*}/no@such" x
	[[ $output == *"${address%%/*}"* && $output != *'where the password ends'* ]]
}
