/* SPDX-License-Identifier: MIT */
/*
 * repeats - recognizes messages that return to the source during a run
 *
 * A dead letter that fails again, or a copy that an exchange routes back, must not be moved twice.  As many
 * deliveries as the source held at the start are never repeats.  A later one is a repeat if a copy with its message id
 * was published, or a copy without an id and with its body.  Copies are remembered in a Bloom filter of 8 MiB at most,
 * so a new arrival can be taken for a repeat; it then stays in the source.
 */
#ifndef MOVE_REPEATS_H
#define MOVE_REPEATS_H

#include <rmq.h>

/* What is known of the messages that this run has moved.  Zero it at the start. */
struct repeats {
	uint64_t	 expected;	/* deliveries still to come from the source's initial messages */
	uint64_t	 unexpected;	/* deliveries after the initial messages: new or returning ones */
	uint64_t	*published;	/* the Bloom filter, sized for the expected deliveries */
	size_t		 words;
	bool		 requeued;	/* returning messages were requeued, so they may precede the initial ones */
};

void	repeats_expect(struct repeats *r, uint64_t deliveries);
/*
 * Call it when the broker has requeued repeats that the run was holding, as after a lost channel.  They can now come
 * before the initial messages, so every later delivery is a repeat if a copy with its message id was published.
 */
void	repeats_requeued(struct repeats *r);
void	repeats_remember(struct repeats *r, const struct rmq_message *copy);
/* Call once for each delivery; true if this run seems to have moved it before.  May call rmq_decode_properties(). */
bool	repeats_check(struct repeats *r, struct rmq *mq, const struct rmq_delivery *d);
/* Returns how many messages have arrived in the source since the start, given its current ready count. */
uint64_t repeats_growth(const struct repeats *r, uint64_t ready);
void	repeats_free(struct repeats *r);

#endif
