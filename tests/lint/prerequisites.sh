#!/bin/sh
# SPDX-License-Identifier: MIT
# With too old a bash or CMake, the scripts say what they need before they change anything. The versions are simulated.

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
stand_in cmake 'exit 127'
stand_in apt-cache 'echo "  Candidate: 3.18.4-2+deb11u1"'
refuses "CMake 3.18.4: put 3.22 or later in PATH, or use a release's static" \
	env PATH="$tmp:$PATH" scripts/bootstrap missing-package
! grep 'apt-get install' "$tmp/calls"
