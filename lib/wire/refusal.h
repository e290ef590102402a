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

/* The reply code and text of a broker's channel.close or connection.close, and the cause parsed from them. */
struct refusal {
	int		 code;
	struct rmq_bytes text;		/* points into the caller's text */
	struct rmq_refusal cause;
};

struct refusal refusal_parse(int code, struct rmq_bytes text);
bool	refusal_is_temporary(const struct refusal *r);	/* whether a later attempt or another node may succeed */
bool	refusal_ends_vhost(const struct rmq_error *e);	/* whether the virtual host was deleted or stopped */
/* Whether this queue is the first one that the broker's error text names. */
bool	refusal_names_queue(const struct refusal *r, const char *queue);

#endif
