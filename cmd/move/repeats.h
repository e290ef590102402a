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

/* All zero at the start. */
struct repeats {
	uint64_t	 expected;	/* deliveries to come that are not repeats */
	uint64_t	 unexpected;	/* deliveries beyond those */
	uint64_t	*published;	/* the Bloom filter, sized for the expected deliveries */
	size_t		 words;
	bool		 requeued;	/* repeats were requeued, and may come before the expected deliveries */
};

void	repeats_expect(struct repeats *r, uint64_t deliveries);
void	repeats_requeued(struct repeats *r);	/* from now on, a published message id marks a repeat at any position */
void	repeats_remember(struct repeats *r, const struct rmq_message *copy);
/* To be called once for each delivery; true if it is a repeat.  May call rmq_decode_properties(). */
bool	repeats_check(struct repeats *r, struct rmq *mq, const struct rmq_delivery *d);
/* How many messages have arrived in the source since the start, if so many are ready in it now. */
uint64_t repeats_growth(const struct repeats *r, uint64_t ready);
void	repeats_free(struct repeats *r);

#endif
