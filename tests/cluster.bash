# shellcheck shell=bash disable=SC2154 # broker.bash sets tests
# SPDX-License-Identifier: MIT
#
# For bats files: a three-node cluster of their own, which scripts/cluster describes. Begin a file with
#
#	load ../broker
#	load ../cluster
#	setup_file() { start_cluster; }
#	teardown_file() { "$cluster" down; }
#	setup() { need_cluster; }
#	teardown() { end_spawned; heal_cluster; }
#
# The nodes can be reached only through `"$cluster" enter COMMAND`, which also works after `spawn NAME`.

cluster=$tests/../scripts/cluster
export CLUSTER_DIR=$BATS_FILE_TMPDIR/cluster

start_cluster() {
	if "$cluster" can-start; then "$cluster" up $$ 3>&-; fi
}

need_cluster() {
	[ -d "$CLUSTER_DIR" ] || skip "no rabbitmq-server is installed"
}

need_partitions() {
	"$cluster" can-partition || skip "network namespaces are not available, so there can be no partitions"
}

heal_cluster() {
	[ ! -d "$CLUSTER_DIR" ] || "$cluster" heal 3>&-
}
