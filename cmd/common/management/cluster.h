/* SPDX-License-Identifier: MIT */
/* cluster - identifies the cluster behind an AMQP address */
#ifndef MANAGEMENT_CLUSTER_H
#define MANAGEMENT_CLUSTER_H

#include <jansson.h>

#include <rmq.h>

/* Connects over AMQP, and returns the cluster name that the broker announces, or "".  The caller frees it. */
char	*cluster_fetch_name(struct rmq_config config, int64_t limit_ms);

/*
 * Whether `name' may be the default cluster name, NODE@HOSTNAME, of a node in a cluster of several.  If a cluster was
 * never named, each node can announce its own default.  The keys of the object `nodes' are the node names.
 */
bool	 cluster_has_node(json_t *nodes, const char *name);

#endif
