/* SPDX-License-Identifier: MIT */
/*
 * recount - detects messages that count twice towards --count
 *
 * An ack can be lost with its connection.  The message then runs again, and N successes are fewer than N messages.
 */
#ifndef RECOUNT_H
#define RECOUNT_H

#include <stddef.h>
#include <stdint.h>

enum { RECOUNT_WINDOW = 4096 };

struct worker_recount {
	uint64_t	 acked[RECOUNT_WINDOW];	/* a ring of the last acknowledged messages, as policy_name() hashes */
	size_t		 total;
	size_t		 repeats;
};

void	recount_acked(struct worker_recount *recount, uint64_t message);
/* Call for each redelivery after a lost connection. */
void	recount_redelivered(struct worker_recount *recount, uint64_t message);

#endif
