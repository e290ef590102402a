/* SPDX-License-Identifier: MIT */
/* departures - counts where the failed jobs of one queue went when they left the worker */
#ifndef DEPARTURES_H
#define DEPARTURES_H

#include "worker/job/tasks.h"

struct departures {
	int64_t	 dead;		/* moved to QUEUE.dead */
	int64_t	 rejected;	/* by --exit-map */
	int64_t	 error_replies;
	int64_t	 retrying;	/* sent off for a retry, less all retries that were delivered; can be negative */
	int64_t	 due_at;	/* when the last expected retry is due */
};

void	departures_expect(struct departures *d, int64_t delay_ms);	/* a retry may return that late */
void	departures_add(struct departures *d, const struct task *t, enum task_fate fate);
void	departures_delivered(struct departures *d, const struct rmq_delivery *delivery);

#endif
