# SPDX-License-Identifier: MIT
# shellcheck shell=bash disable=SC2154 # scripts/cluster sets dir
# The network of scripts/cluster: a namespace for each of the nodes 1 to 3, and namespace 0 with the clients and a
# bridge. A process keeps each one alive, so nothing is mounted, and the caller's namespace gets no link or route.
# The addresses are loopback addresses, so a URL that is used outside by mistake does not leave the machine.

network_exists() {
	[ -e "$dir/namespace0" ]
}

network_address() { # N
	if network_exists; then echo "127.77.0.$((10 + $1))"; else echo 127.0.0.1; fi
}

# Prints the process that keeps the namespace, unless its number has been reused.
network_keeper() { # N
	local pid
	pid=$(cat "$dir/namespace$1" 2>/dev/null) && grep -qsF "$dir/namespace$1" "/proc/$pid/cmdline" && echo "$pid"
}

network_exec() { # N COMMAND...
	local pid
	local -a user=()
	network_exists || exec "${@:2}"
	pid=$(network_keeper "$1") || die 69 "cannot enter network namespace $1: it is gone"
	[ "/proc/$pid/ns/user" -ef /proc/self/ns/user ] || user=(--user --preserve-credentials)
	exec nsenter --target "$pid" "${user[@]}" --net "${@:2}"
}

network_run() { # N COMMAND...
	(network_exec "$@")
}

network_keep() { # N LAUNCHER...
	local file=$dir/namespace$1 pid
	shift
	: >"$file"
	"$@" setsid tail -f "$file" >/dev/null 2>&1 </dev/null 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&- &
	pid=$!
	disown
	echo "$pid" >"$file"
	until grep -qsx tail "/proc/$pid/comm"; do
		kill -0 "$pid" 2>/dev/null || return
		sleep 0.02
	done
}

network_configure() { # N
	network_run "$1" sh -c 'echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet' || return
	network_run "$1" ip -batch - <<-END
		link set lo up
		address del 127.0.0.1/8 dev lo
		address add 127.0.0.1/32 dev lo
		address add $(network_address "$1")/24 dev eth0 scope global
		link set eth0 up
	END
}

network_up() {
	local n
	local -a user=()
	unshare --net true || user=(--user --map-root-user)
	network_keep 0 unshare "${user[@]}" --net && network_run 0 ip link add name eth0 type bridge || return
	for n in 1 2 3; do
		network_keep "$n" network_exec 0 unshare --net &&
			network_run 0 ip link add name "node$n" up master eth0 type veth \
				peer name eth0 netns "$(network_keeper "$n")" &&
			network_configure "$n" || return
		# Where the kernel allows it, nodes retransmit often, so that a partition ends soon after it is healed.
		network_run "$n" sh -c 'cd /proc/sys/net/ipv4 && echo 1000 >tcp_rto_max_ms && echo 255 >tcp_retries2'
	done
	network_configure 0
}

# Packets for a hardware address that nobody has are dropped without an error to either end.
network_cut() { # N M
	network_run "$1" ip neighbour replace "$(network_address "$2")" lladdr 02:00:00:00:00:00 dev eth0 &&
		network_run "$2" ip neighbour replace "$(network_address "$1")" lladdr 02:00:00:00:00:00 dev eth0
}

network_restore() {
	local n
	network_exists || return 0
	for n in 0 1 2 3; do network_run "$n" ip neighbour flush dev eth0 nud permanent || return; done
}

# Ends the keepers, and what else remains in the nodes' namespaces, such as their epmd.
network_down() {
	local n keeper process
	for n in 3 2 1 0; do
		keeper=$(network_keeper "$n") || continue
		for process in /proc/[0-9]*; do
			if [ "$n" != 0 ] && [ "$process" != "/proc/$keeper" ] && [ "$process/ns/net" -ef "/proc/$keeper/ns/net" ]; then
				kill -KILL "${process#/proc/}" 2>/dev/null
			fi
		done
		kill -KILL "$keeper"
	done
	rm -f "$dir"/namespace?
}
