/* SPDX-License-Identifier: MIT */
/* acker - decides when to acknowledge what the output has safely written, with one cumulative ack; no I/O */
#ifndef CONSUME_ACKER_H
#define CONSUME_ACKER_H

#include <stdint.h>

/* Read-only outside acker.c. */
struct acker {
	uint64_t	 printed, acked;	/* the delivery tags of the last printed and last acked message */
	int64_t		 acked_at;
	int64_t		 delay_until;	/* until when the last acks before --count are delayed; -1: they are not */
	int64_t		 group_until;		/* until when acks wait to be combined with more; -1: none waits */
};
#define ACKER_INITIAL ((struct acker){ .delay_until = -1, .group_until = -1 })

struct acker_facts {
	int64_t		 now;
	uint64_t	 settled;		/* the last delivery tag that may be acknowledged */
	uint64_t	 group;			/* how many messages one ack should cover, if they come soon */
	uint64_t	 prefetch, taken;
	/* --count, if deliveries beyond it should be avoided and tags are consecutive; else -1. */
	int64_t		 count;
};

void	 acker_printed(struct acker *a, uint64_t tag);
/* Returns the delivery tag for a cumulative ack, or 0 if none is due. */
uint64_t acker_decide(struct acker *a, const struct acker_facts *f);

#endif
