/* SPDX-License-Identifier: MIT */
/*
 * objects - a cache of the objects that `queue info' reads from the management API
 *
 * The results are borrowed.  As in lookup.h, JSON null means unknown, and JSON false that there is no such object.
 */
#ifndef QUEUE_OBJECTS_H
#define QUEUE_OBJECTS_H

#include <jansson.h>

enum { OBJECTS_MAX = 200 };	/* the most objects of each kind that are fetched; others are unknown */

json_t	*objects_queue(const char *name);	/* includes recent samples of its lengths and counters */
json_t	*objects_channel(const json_t *peer);	/* a consumer's channel, given its "channel_details" */
bool	 objects_skipped_channels(void);	/* whether there were more channels than OBJECTS_MAX */
json_t	*objects_connection(const json_t *peer);
json_t	*objects_exchange(const char *name);
json_t	*objects_bindings(const char *source_exchange);
json_t	*objects_policies(const char *resource);	/* the resource is "policies" or "operator-policies" */
json_t	*objects_policy_definition(const char *resource, const char *name);	/* NULL if unknown */
/*
 * Determines the broker's version for objects_release(): an RMQ_VERSION(), or 0 if unknown.  `greeted' is the version
 * from the AMQP handshake; if that is 0, as behind a proxy, the API is asked.
 */
void	 objects_find_release(unsigned greeted, bool has_api);
unsigned objects_release(void);

#endif
