# SPDX-License-Identifier: MIT
# The forms in which the programs are installed. Each case is a whole build, without optimisation.
# bats file_tags=soak

bats_require_minimum_version 1.5.0
load ../broker

setup_file() { new_vhost; }

setup() {
	command -v dpkg >/dev/null || skip 'needs Debian or Ubuntu'
	cd "$BATS_TEST_TMPDIR" || return
	printf '#!/bin/sh\nexec "$@" -O0 -w\n' | install /dev/stdin unoptimised
	export CMAKE_C_COMPILER_LAUNCHER=$PWD/unoptimised
}

teardown() { [ -z "${fresh:-}" ] || "$tests/../.ci/root" drop "$fresh"; }

# The CI job that exists for these cases must not pass by skipping them.
unavailable() { # REASON
	[ -n "${RMQ_REQUIRE_PACKAGES:-}" ] || skip "$1"
	echo "$1" >&2
	return 1
}

@test "plain -DSTATIC=ON builds with Debian 11's librabbitmq 0.10" {
	mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
	mkdir -p lists/partial
	echo "deb $mirror bullseye main" >sources.list
	apt=(apt-get -q -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=/dev/null
		-o Dir::State::Lists="$PWD/lists" -o Dir::Cache="$PWD" -o Dir::State::Status=/dev/null)
	{ "${apt[@]}" update && "${apt[@]}" download librabbitmq-dev; } || unavailable "needs Debian 11's archive"
	dpkg-deb -x librabbitmq-dev_0.10*.deb old
	ln -s . old/usr/include/rabbitmq-c # hides the headers of a newer version
	ln -s amqp_framing.h old/usr/include/framing.h
	sed "s|=/usr|=$PWD/old/usr|" old/usr/lib/*/pkgconfig/librabbitmq.pc >librabbitmq.pc
	PKG_CONFIG_PATH=$PWD cmake -S "$tests/.." --preset release -B "$PWD/out" -DSTATIC=ON
	grep "^rabbitmq_ARCHIVE.*=$PWD/old/" out/CMakeCache.txt
	cmake --build out --target send
	"$tests/../scripts/smoke" out/bin
}

@test "scripts/package static makes the tarball beside the single file" {
	"$tests/../scripts/package" static dist
	tar -xf dist/rmq-tools-*-linux-"$(uname -m)".tar.gz --strip-components 1
	cmp dist/rmq-linux-* bin/rmq
	ls LICENSE licenses/{libc6,NOTICE} share/man/man1/send.1
	bin/send -q tarball hello
	[ "$(bin/receive -q tarball -c 1)" = hello ]
}

@test "a fresh root makes a release that passes its check, with a Ninja that dpkg does not know" {
	fresh=$("$tests/../.ci/root" make --host) || unavailable 'no fresh root'
	cp unoptimised "$fresh/"
	"$tests/../.ci/root" run "$fresh" env CMAKE_C_COMPILER_LAUNCHER=/unoptimised sh -ec '
		scripts/bootstrap
		cp /usr/bin/ninja /usr/local/bin/ && dpkg -r ninja-build
		tag=v$(sed -n "s/^project(rmq-tools VERSION \([0-9.]*\).*/\1/p" CMakeLists.txt)
		scripts/release make "$tag"
		scripts/release check "$tag"'
	dpkg-deb -x "$fresh"/srv/rmq-tools/dist/rmq-tools_*.deb .
	zgrep -q 'Zoltan Herczeg' usr/share/doc/rmq-tools/copyright.libpcre2*
	printf '1 a\n\tb\n2 c\n' | usr/bin/amqp-send -q joined -l --multiline '^\d+(?= )'
	[ "$(usr/bin/amqp-receive -q joined --until-empty -F '<%s>')" = $'<1 a\n\tb><2 c>' ]
}
