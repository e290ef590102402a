/* SPDX-License-Identifier: MIT */
/*
 * vhost - creates and deletes the virtual hosts of sandboxes
 *
 * Each is named rmq-sandbox-TIME-RANDOM and has the tag rmq-sandbox.  The functions report their failures and return
 * an exit status.
 */
#ifndef VHOST_H
#define VHOST_H

#include <jansson.h>

#include <rmq.h>

enum { VHOST_NAME_SIZE = sizeof "rmq-sandbox-20260101T120000Z-0123456789ab" };

int	vhost_create(char name[static VHOST_NAME_SIZE], json_t *default_queue_type);	/* the type may be NULL */
int	vhost_grant(const char *name, const struct rmq_config *config);	/* full permissions for its users */
int	vhost_delete(const char *name);
int	vhost_prune(int64_t age_ms);	/* deletes older ones that have both the name and the tag */

#endif
