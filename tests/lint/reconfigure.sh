#!/bin/sh
# SPDX-License-Identifier: MIT
# Configuring a second time changes no compile command, so scripts/demo and scripts/test do not rebuild everything.

build=$(mktemp -d) || exit
trap 'rm -rf "$build"' EXIT
configure() { cmake -S . -B "$build" -G Ninja -DBUILD_TESTING=OFF -DMANPAGES=OFF >/dev/null; }

configure && cp "$build/compile_commands.json" "$build/first" && configure || exit
cmp "$build/first" "$build/compile_commands.json"
