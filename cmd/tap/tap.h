/* SPDX-License-Identifier: MIT */
/*
 * tap - subscribes to an exchange through a queue that is bound to it
 *
 *	if (tap_needs_type(&tap))
 *		tap_find_type(&tap, config);
 *	tap_check(&tap);
 *	tap_declare(mq, &tap, NULL);
 */
#ifndef TAP_H
#define TAP_H

#include <rmq.h>

enum tap_kind { TAP_FANOUT, TAP_DIRECT, TAP_TOPIC, TAP_HEADERS, TAP_OTHER };

extern const char *const tap_types[];	/* indexed by kind, and ended by NULL */

struct tap {
	/* From the command line. */
	const char	*exchange;	/* NULL: the caller sets its default after tap_check() */
	const char	*type;		/* NULL: not given */
	const char	*queue;		/* NULL: a temporary one, which ends with the connection */
	const char *const *keys;
	size_t		 nkeys, noptions;	/* all, and the first ones that come from -r */
	bool		 must_exist;	/* the exchange is never created */
	const char	*key_name;	/* for usage errors; NULL: "severity" or "pattern" */

	/* Set by tap_find_type() and tap_check(). */
	enum tap_kind	 kind;
	bool		 named;		/* the user gave the exchange's name */
	bool		 like_fanout;	/* amq.* without keys: scripts rely on bare bodies and the empty key */
};

bool	tap_needs_type(const struct tap *t);
/*
 * Adopts the type of an existing exchange, or warns that it is unknown.  Exits if there is no broker.  After
 * loop_catch_end(), a signal ends the program with the status of a subscriber that has received nothing.
 */
void	tap_find_type(struct tap *t, const struct rmq_config *config);
void	tap_check(struct tap *t);	/* exits with a usage error if the keys do not suit the type */
/* Declares and binds as opt_declare says, whose arguments are the queue's.  `headers' replace the keys, or are NULL. */
void	tap_declare(struct rmq *mq, const struct tap *t, const struct rmq_table *headers);
void	tap_bind(struct rmq *mq, const struct tap *t);	/* the same, for a queue that the caller has declared */
/* After the first RMQ_READY: warns if a restart can drop the binding, or if it takes messages from other queues. */
void	tap_warn(const struct rmq *mq, const struct tap *t);

#endif
