/* SPDX-License-Identifier: MIT */
/* acker - decides when to acknowledge what the output has settled, with one cumulative ack; no I/O */
#ifndef CONSUME_ACKER_H
#define CONSUME_ACKER_H

#include <stdbool.h>
#include <stdint.h>

/* Read-only outside acker.c. */
struct acker {
	uint64_t	 printed, acked;	/* the last tags */
	int64_t		 acked_at;
	int64_t		 delay_until;		/* of the last acks before --count is reached; -1: none is delayed */
	int64_t		 group_until;		/* of an incomplete group; -1: there is none */
};
#define ACKER_INITIAL ((struct acker){ .delay_until = -1, .group_until = -1 })

struct acker_facts {
	int64_t		 now;
	uint64_t	 settled;		/* the tag through which acks are allowed */
	uint64_t	 group;			/* acks that are worth waiting for */
	uint64_t	 prefetch, taken;
	int64_t		 count;			/* to stop at, if tags are consecutive and requeues harm; else -1 */
};

void	 acker_printed(struct acker *a, uint64_t tag);
uint64_t acker_decide(struct acker *a, const struct acker_facts *f);	/* the tag to acknowledge through; 0: none */

#endif
