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
	json_t		*lists;		/* exchanges, queues, bindings and policies, as the API imports them */
	json_t		*queue_type;	/* the virtual host's default queue type, or NULL */
};

/*
 * Reads an exported definitions file; `vhost' selects one of several virtual hosts in it, with a notice unless the user
 * named it.  Exits with status 66 if the file is unreadable, 65 if it is not an export, and 78 if a binding lacks its
 * exchange or queue, or the default queue type is unknown.
 */
struct definitions definitions_read(const char *path, const char *vhost, bool is_named);
void	 definitions_free(struct definitions *definitions);

/* Returns a new object that maps the names in one list of an export, such as "queues", to their entries. */
json_t	*definitions_names(const json_t *export, const char *list);

#endif
