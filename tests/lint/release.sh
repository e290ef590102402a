#!/bin/sh
# SPDX-License-Identifier: MIT
# A release has one list of checksums for all that it consists of, and the version of its tag.  What takes
# long, and GitHub, are stand-ins here.

[ -e /usr/share/common-licenses/LGPL-2.1 ] || exit 77
tmp=$(mktemp -d) || exit 71
trap 'rm -rf "$tmp"' EXIT
mkdir "$tmp/scripts" "$tmp/packaging" "$tmp/dist"
cp scripts/release scripts/sbom "$tmp/scripts/"
cp packaging/NOTICE "$tmp/packaging/"
echo 'project(rmq-tools VERSION 1.2.3 LANGUAGES C' > "$tmp/CMakeLists.txt"
stand_in() { # FILE WORDS
	printf '#!/bin/sh\n%s\n' "$2" > "$tmp/scripts/$1"
	chmod +x "$tmp/scripts/$1"
}
# shellcheck disable=SC2016 # for the stand-ins
{
	stand_in dist 'cd "$1" && echo a > a.tar.gz && echo old > SHA256SUMS'
	stand_in package 'for folder; do :; done; cd "$folder" || exit
		for kind; do case $kind in deb) echo c > rmq-tools_1.deb ;; static-*) static 2.36-9 > "rmq-linux-${kind#*-}" ;; esac; done'
	stand_in static 'printf "code\\0%s\\nLinked library: glibc %s\\n\\0code" "$(cat "${0%/*}/../packaging/NOTICE")" "$1"'
	stand_in ../packaging/check 'basename "$1"'
	stand_in ../packaging/check-static 'test -x "$1" && basename "$1"'
	stand_in dpkg-deb 'echo "jansson (= 2.14-2), libmd (= 1.0.4-2)"'
	stand_in git 'echo 0'
	stand_in dpkg 'echo amd64'
	stand_in gh 'echo "$@"'
}
export LC_ALL=C PATH="$tmp/scripts:$PATH"

"$tmp/scripts/release" make v1.2.3 && (cd "$tmp/dist" && sha256sum --quiet -c SHA256SUMS) || exit 1
said=$("$tmp/scripts/release" publish v1.2.3) || exit 1
case $(wc -l < "$tmp/dist/SHA256SUMS"):$said in
"6:release create v1.2.3 --verify-tag "*/NOTICE*/SHA256SUMS*a.tar.gz*rmq-linux-amd64*rmq-linux-arm64*.spdx.json*.deb) ;;
*) echo "release: $said" >&2; exit 1 ;;
esac
[ "$("$tmp/scripts/release" check v1.2.3 | xargs)" = 'rmq-tools_1.deb rmq-linux-amd64 rmq-linux-arm64' ] || exit 1
grep -q '^Source offer' "$tmp/dist/NOTICE" && grep -q 'GNU LESSER GENERAL' "$tmp/dist/NOTICE" || exit 1

# A file that was replaced fails the check, and the next release keeps that of the other architecture.
static 2.41-1 | tee "$tmp/dist/rmq-linux-amd64" > "$tmp/dist/rmq-linux-arm64"
"$tmp/scripts/release" check v1.2.3 > /dev/null 2>&1 && exit 1
"$tmp/scripts/release" make v1.2.3 && /usr/bin/python3 -m json.tool "$tmp"/dist/*.json > /dev/null || exit 1
for entry in 'amd64-glibc.*"2.36-9".*LGPL' 'arm64-glibc.*"2.41-1"' 'deb-libmd.*"1.0.4-2"'; do
	grep -q "$entry" "$tmp"/dist/*.json || { echo "release: the SPDX list lacks $entry" >&2; exit 1; }
done
"$tmp/scripts/release" make v1.2.4 2> "$tmp/said"
[ $? -eq 65 ] && grep -q 'release: cannot make v1.2.4: CMakeLists.txt has another version' "$tmp/said"
