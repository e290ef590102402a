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

/* Creates a virtual host, and writes its generated name to `name'.  `default_queue_type' may be NULL. */
int	vhost_create(char name[static VHOST_NAME_SIZE], json_t *default_queue_type);
/* Gives the users in the configuration's URLs full permissions in the virtual host. */
int	vhost_grant(const char *name, const struct rmq_config *config);
int	vhost_delete(const char *name);
/* Deletes the virtual hosts that are older than age_ms and have both a sandbox's name and its tag. */
int	vhost_prune(int64_t age_ms);

#endif
