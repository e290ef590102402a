#!/bin/sh
# SPDX-License-Identifier: MIT
# With too old a bash, GCC, CMake or Node.js, the scripts say what they need before they change anything.
# The versions are simulated.

tmp=$(mktemp -d) || exit 71
trap 'rm -rf "$tmp"' EXIT

refuses() { # TEXT COMMAND...
	text=$1
	shift
	said=$("$@" 2>&1)
	case $?:$said in 69:*"$text"*) ;; *) echo "$*: $said" >&2; exit 1 ;; esac
}

echo 'BASH_VERSION=3.2.57' > "$tmp/old"
for script in scripts/*; do
	case ${script#*/} in *.d | certs | sbom) continue ;; esac # these need nothing of bash 4
	grep -qs "^#!.*bash" "$script" || continue
	refuses "${script#*/}: needs bash 4" env BASH_ENV="$tmp/old" "$script" --help
done

command -v dpkg > /dev/null || exit 0
stand_in() { # COMMAND BODY
	printf '#!/bin/sh\n%s\n' "$2" > "$tmp/$1"
	chmod +x "$tmp/$1"
}
stand_in id 'echo 1000'
stand_in sudo "echo \"\$*\" >> '$tmp/calls'; [ \"\$1\" != sh ] || cat > /dev/null"

bootstrap() { env -u CC PATH="$tmp:$PATH" scripts/bootstrap "$@"; }

stand_in cc 'echo 15'
stand_in cmake 'echo cmake version 4.3.4'
stand_in node 'echo v24.21.0'
refuses 'GCC 15: put 16 or later in PATH as cc' bootstrap
stand_in cc 'echo 16'
refuses 'CMake 4.3.4: put 4.4 or later' bootstrap
stand_in cmake 'echo cmake version 4.10.0'
refuses 'Node.js 24.21.0: put 26 or later' bootstrap --test=tools_worker_examples

# Without a compiler, the version that counts is that of apt.
mkdir "$tmp/bare"
for name in bash sh dirname sed grep head sort uname cat realpath apt-get dpkg-query; do
	ln -s "$(command -v "$name")" "$tmp/bare/"
done
rm "$tmp/cc"
stand_in apt-cache 'echo "  Candidate: 4:14.2.0-1"'
refuses 'GCC 14.2.0: put 16 or later' env PATH="$tmp:$tmp/bare" scripts/bootstrap
refuses 'micromamba is not in PATH' env PATH="$tmp/bare" scripts/toolchain "$tmp/prefix"
if grep 'apt-get install' "$tmp/calls"; then exit 1; fi

# Only some tests need Node.js, and neither a broker nor a named package needs a compiler.
stand_in cc 'echo 16'
refuses 'installed, but not found:' bootstrap --test=unit_uri missing-package
stand_in cc 'echo 15'
refuses 'installed, but not found:' bootstrap --broker missing-package

# The demo and the tests do not blame the broker.
for script in demo test; do
	refuses 'GCC 15' env -u CC PATH="$tmp:$PATH" BROKER_BACKEND=docker "scripts/$script"
	case $said in *'no broker'*) echo "$said" >&2; exit 1 ;; esac
done
