/* SPDX-License-Identifier: MIT */
/* fate - the possible outcomes for a dead letter, and how those of several routes combine */
#ifndef QUEUE_FATE_H
#define QUEUE_FATE_H

#include <jansson.h>

/* Bits, from worst to best.  A queue's dead-letter strategy turns FATE_UNROUTED into one of the next two. */
enum { FATE_UNROUTED = 1, FATE_DROPPED = 2, FATE_HELD = 4, FATE_ARRIVES = 8, FATE_ANY = 15 };

enum fate_reason {
	FATE_NO_REASON, FATE_NO_EXCHANGE, FATE_NO_QUEUE, FATE_NO_BINDING, FATE_EXCHANGE_LOOP, FATE_EXPIRES, FATE_CYCLE,
	FATE_OLD_STREAM,
	FATE_BY_MESSAGE, FATE_FULL,	/* it depends */
	FATE_UNKNOWN_EXCHANGE, FATE_UNKNOWN_QUEUE, FATE_UNKNOWN_TYPE, FATE_TOO_COMPLEX	/* could not be checked */
};

struct fate {
	unsigned	 outcomes;	/* 0: no route has been added yet */
	enum fate_reason reason;
	const char	*name;		/* what the reason is about, or else a queue that it reaches; borrowed */
};

struct fate fate_of_both(struct fate a, struct fate b);	/* each route gets a copy, and the better outcome counts */
struct fate fate_of_either(struct fate a, struct fate b, const char *deciding_exchange);
json_t	*fate_json(struct fate fate);	/* an object with "outcome", "queue", "reason" and "cycle" */

#endif
