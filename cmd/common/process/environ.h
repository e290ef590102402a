/* SPDX-License-Identifier: MIT */
/*
 * environ - what a command is told about its message
 *
 *	AMQP_ROUTING_KEY AMQP_EXCHANGE AMQP_QUEUE AMQP_REDELIVERED AMQP_ATTEMPT AMQP_HEADERS
 *	AMQP_MESSAGE_ID, AMQP_CONTENT_TYPE and so on for each property, TRACEPARENT
 *
 * Those of the first line are always there, the others if the message has
 * them.  A value that is too long or has a NUL is left out and its name goes
 * to AMQP_OMITTED.  No name is ever made from what a message says.
 *
 * A command inherits our environment, except for these names, the variables
 * that choose a broker, and any AMQP_* that looks like a URL or a secret.
 */
#ifndef ENVIRON_H
#define ENVIRON_H

#include <rmq.h>

enum { ENVIRON_LONGEST = 64 * 1024 };	/* bytes of a value */

#define ENVIRON_WORKER_BROKER "AMQP_WORKER_BROKER"

struct environ_variable {
	const char	*name, *value;	/* a NULL value: it is not set */
};

typedef const struct environ_variable *environ_export(void);	/* the list ends with a NULL name */

/* All zero is an empty one; it may be made again and again, and our own environment is looked at for the first. */
struct environ {
	char			**vars;		/* for exec: ends with NULL */
	struct rmq_buffer	  text;		/* the variables that are ours */
	struct rmq_buffer	  omitted;	/* names with blanks between */
	char			**inherited;	/* what is passed on of our own environment, NULL: not looked at yet */
	size_t			  ninherited, ntraced;	/* for messages with a trace, and without: ours is last */
	char			**replaced;	/* our variables with such names, until each was warned of */
	size_t			  nreplaced;
	bool			  traced;		/* the message has one that can be passed */
};

struct environ_source {
	const struct rmq_delivery	*delivery;	/* NULL: there are several, of which only the queue is told */
	const struct rmq_properties	*properties;
	const char			*queue;
	environ_export			*connection;	/* asked each time, as a password may change; or NULL */
	unsigned			 attempt;	/* which one it is; 0: as the message says */
	bool				 came_back;	/* it is a copy, whose headers say where it came from */
	const char			*broker;	/* becomes ENVIRON_WORKER_BROKER, or NULL */
	const struct rmq_buffer		*parameters;	/* strings NAME=VALUE that override all others, or NULL */
};

bool	environ_make(struct environ *, const struct environ_source *);	/* false: no memory */
void	environ_free(struct environ *);

/* Facts about a single message, also for uses other than an environment. */
unsigned environ_attempt(const struct environ_source *from);
/* The delivery with the exchange and routing key that it had before it was first copied. */
struct rmq_delivery environ_original(const struct environ_source *from);
struct rmq_bytes environ_expiration(const struct environ_source *from);	/* likewise; may be absent */

#endif
