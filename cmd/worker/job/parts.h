/* SPDX-License-Identifier: MIT */
/*
 * parts - divides a job's output into messages, and knows which of them are not confirmed yet
 *
 * The output is one part, or has one for each non-empty line.  A part is made only when it is about to be sent, so the
 * cost of a long output is its text, and the parts that fit into the outbox.
 */
#ifndef PARTS_H
#define PARTS_H

#include <sys/queue.h>

#include "settle/outbox.h"

struct task;

struct part {
	TAILQ_ENTRY(part)	 link;
	struct parts		*parts;
	struct rmq_bytes	 body;
	size_t			 offset;	/* of the body in the output */
	struct outbox_message	*outgoing;
};

TAILQ_HEAD(part_list, part);

struct parts {
	struct task		*task;
	char			 nonce[16];	/* random bytes, which stand in for an input's missing message-id */
	struct rmq_buffer	 text;
	bool			 by_line;
	size_t			 offset;	/* where the first part begins that has not been made yet */
	struct part_list	 in_flight, failed;
};

/* Takes over the text, and leaves the caller's buffer empty.  This and parts_take() exit if there is no memory. */
struct parts	*parts_new(struct task *task, struct rmq_buffer *text, bool by_line);
void		 parts_cancel(struct parts *parts);	/* those in flight get no outcome, but may still arrive */
void		 parts_free(struct parts *parts);	/* also cancels; accepts NULL */
bool		 parts_unsent(const struct parts *parts);	/* true if some part is still to be sent */
bool		 parts_in_flight(const struct parts *parts);
/* Returns the next part to send, which now counts as in flight.  Requires parts_unsent(). */
struct part	*parts_take(struct parts *parts);
void		 parts_confirmed(struct part *part);	/* frees the part */
void		 parts_failed(struct part *part);	/* the part is taken again, before any new one */

#endif
