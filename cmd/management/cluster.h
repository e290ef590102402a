/* SPDX-License-Identifier: MIT */
/* cluster - identifies the cluster behind an AMQP address */
#ifndef MANAGEMENT_CLUSTER_H
#define MANAGEMENT_CLUSTER_H

#include <jansson.h>

#include <rmq.h>

/* Connects briefly, and returns the name that the broker announces, or "".  To be freed. */
char	*cluster_fetch_name(struct rmq_config config, int64_t limit_ms);

/*
 * In a cluster that was never named, each node can announce its own default, NODE@HOSTNAME.  True if `name' may be that
 * of one of several `nodes', an object whose keys are node names.
 */
bool	 cluster_has_node(json_t *nodes, const char *name);

#endif
