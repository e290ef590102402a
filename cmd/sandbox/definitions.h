/* SPDX-License-Identifier: MIT */
/*
 * definitions - the part of an exported definitions file that a sandbox gets
 * https://www.rabbitmq.com/docs/definitions
 *
 * That is the exchanges, queues, bindings and policies of one virtual host.  Users and parameters hold secrets, and a
 * shovel or federation upstream would connect to the exported broker's peers, so they are neither kept nor quoted.
 */
#ifndef DEFINITIONS_H
#define DEFINITIONS_H

#include <jansson.h>

#define CANNOT_LOAD "cannot load the definitions in '%s': "

struct definitions {
	const char	*path;
	json_t		*lists;		/* an object with the four lists, as the API imports it */
	json_t		*queue_type;	/* the virtual host's default, or NULL */
};

/*
 * `vhost' selects one of several virtual hosts.  Exits 66 if the file is unreadable, 65 if it is not an export, and 78
 * if a binding lacks its exchange or queue.
 */
struct definitions definitions_read(const char *path, const char *vhost);
void	 definitions_free(struct definitions *definitions);

json_t	*definitions_names(const json_t *export, const char *list);	/* a new object, with the names as its keys */

#endif
