/* SPDX-License-Identifier: MIT */
/*
 * vhost - the virtual hosts of sandboxes, and all our writes to the management API
 *
 * Each is named rmq-sandbox-TIME-RANDOM and has the tag rmq-sandbox.  The functions report their failures and return
 * an exit status.
 */
#ifndef VHOST_H
#define VHOST_H

#include <rmq.h>

enum { VHOST_NAME_SIZE = sizeof "rmq-sandbox-20260101T120000Z-0123456789ab" };

int	vhost_create(char name[static VHOST_NAME_SIZE]);
int	vhost_grant(const char *name, const struct rmq_config *config);	/* full permissions for its users */
int	vhost_delete(const char *name);
int	vhost_prune(int64_t age_ms);	/* deletes older ones that have both the name and the tag */

#endif
