#!/bin/sh
# SPDX-License-Identifier: MIT
# A release has one list of checksums for all that it consists of, and the version of its tag.  What takes
# long, and GitHub, are stand-ins here.

tmp=$(mktemp -d) || exit 71
trap 'rm -rf "$tmp"' EXIT
mkdir "$tmp/scripts" "$tmp/dist"
cp scripts/release "$tmp/scripts/"
echo 'project(rmq-tools VERSION 1.2.3 LANGUAGES C' > "$tmp/CMakeLists.txt"
stand_in() { # FILE WORDS
	printf '#!/bin/sh\n%s\n' "$2" > "$tmp/scripts/$1"
	chmod +x "$tmp/scripts/$1"
}
# shellcheck disable=SC2016 # for the stand-ins
{
	stand_in dist 'cd "$1" && echo a > a.tar.gz && echo b > b.spdx.json && echo old > SHA256SUMS'
	stand_in package 'for folder; do :; done; cd "$folder" || exit
		for kind; do case $kind in deb) echo c > c.deb ;; static-*) echo built > "rmq-linux-${kind#*-}" ;; esac; done'
	stand_in dpkg 'echo amd64'
	stand_in gh 'echo "$@"'
}
PATH=$tmp/scripts:$PATH

"$tmp/scripts/release" make v1.2.3 && (cd "$tmp/dist" && sha256sum --quiet -c SHA256SUMS) || exit 1
said=$("$tmp/scripts/release" publish v1.2.3) || exit 1
case $(wc -l < "$tmp/dist/SHA256SUMS"):$said in
"5:release create v1.2.3 --verify-tag "*/SHA256SUMS*a.tar.gz*b.spdx.json*c.deb*rmq-linux-amd64*rmq-linux-arm64) ;;
*) echo "release: $said" >&2; exit 1 ;;
esac
echo native | tee "$tmp/dist/rmq-linux-amd64" > "$tmp/dist/rmq-linux-arm64"
"$tmp/scripts/release" make v1.2.3 && [ "$(cat "$tmp"/dist/rmq-linux-* | xargs)" = 'built native' ] || exit 1
"$tmp/scripts/release" make v1.2.4 2> "$tmp/said"
[ $? -eq 65 ] && grep -q 'release: cannot make v1.2.4: CMakeLists.txt has another version' "$tmp/said"
