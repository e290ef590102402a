/* SPDX-License-Identifier: MIT */
/*
 * refusal - the only parser of a broker's error texts
 *
 * Reply codes do not tell the causes apart, so the text has to.  It quotes names without escaping them, and is cut to
 * 255 bytes that end in "...".  Only its start and its uncut end are therefore taken for the broker's own words.
 */
#ifndef RMQ_REFUSAL_H
#define RMQ_REFUSAL_H

#include <rmq.h>

#define REFUSAL_OUTAGE "the queue is unavailable: its node is down or in maintenance"

/* A channel.close or connection.close. */
struct refusal {
	int		 code;
	struct rmq_bytes text;		/* borrowed */
	struct rmq_refusal cause;
};

struct refusal refusal_parse(int code, struct rmq_bytes text);
bool	refusal_is_temporary(const struct refusal *r);	/* a later attempt, or another node, may succeed */
bool	refusal_names_queue(const struct refusal *r, const char *queue);	/* as the first queue in its text */

#endif
