/* SPDX-License-Identifier: MIT */
/*
 * name - what queues, exchanges, routing keys and headers can be called
 *
 * A short string of AMQP: at most 255 bytes of UTF-8.
 * https://www.rabbitmq.com/resources/specs/amqp0-9-1.pdf section 4.2.5.3
 */
#ifndef NAME_H
#define NAME_H

#include "tool/opt.h"

enum { NAME_BYTES = 255 };

const char *name_wrong(const char *name, size_t len);	/* NULL, or what is wrong; warns of likely mistakes */
void	name_check(const char *what, const char *name);		/* exits 64 if something is */
/*
 * The broker strips CR and LF from a name that it declares, binds or deletes, but not from a routing key, nor when it
 * consumes or purges.  For the first kind, call this before name_check(), whose warning it replaces.
 */
void	name_warn_stripped(const char *name);
bool	name_has_line_break(const char *name);	/* a CR or LF, which no queue or exchange can have */
/* Removes CR and LF as the broker does.  The management API does not do so when it looks up a name. */
void	name_strip(char *name);
/* On a terminal, warns once if the name of a consumer's queue has a comma.  name_add does so for --queue. */
void	name_warn_of_list(const char *queue, const char *advice);

opt_set	name_set;	/* const char * */
opt_set	name_set_stripped;	/* the same, for an exchange that is only declared and bound */
opt_set	name_add;	/* struct opt_list: one more */

#endif
