/* SPDX-License-Identifier: MIT */
/* See cluster.h. */

#include <string.h>

#include "connect/connect.h"
#include "connect/reach.h"
#include "loop/loop.h"
#include "management/cluster.h"
#include "management/text.h"

char *
cluster_fetch_name(struct rmq_config config, int64_t limit_ms)
{
	struct rmq *mq;
	char *name;

	config.first_limit = limit_ms;
	config.keep_trying = false;
	reach_never_warn();
	mq = connect_open(&config);
	if (loop_await(mq, RMQ_READY))
		loop_goodbye(mq);
	name = text_check(strdup(rmq_cluster_name(mq)));
	rmq_free(mq);
	return name;
}

/*
 * Whether `name' may be this node's default cluster name, ignoring domains.  If the node is named after an IP address
 * or localhost, any host name matches.
 */
static bool
is_default_name(const char *node, const char *name)
{
	const char *host = strchr(node, '@');
	size_t prefix, len;

	if (host == NULL)
		return false;
	prefix = (size_t)(++host - node);
	if (strncmp(node, name, prefix) != 0)
		return false;
	len = strcspn(host, ".");
	return strcmp(host, "localhost") == 0 || host[strspn(host, "0123456789.")] == '\0' ||
	    (strcspn(name + prefix, ".") == len && strncmp(name + prefix, host, len) == 0);
}

bool
cluster_has_node(json_t *nodes, const char *name)
{
	const char *node;
	json_t *state;

	json_object_foreach(nodes, node, state)
		if (is_default_name(node, name))
			return json_object_size(nodes) > 1;
	return false;
}
