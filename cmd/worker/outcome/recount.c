/* SPDX-License-Identifier: MIT */
/* See recount.h. */
#include "worker/outcome/recount.h"

void
recount_acked(struct worker_recount *recount, uint64_t message)
{
	recount->acked[recount->total++ % RECOUNT_WINDOW] = message;
}

void
recount_redelivered(struct worker_recount *recount, uint64_t message)
{
	for (size_t i = 0; i < recount->total && i < RECOUNT_WINDOW; i++)
		if (recount->acked[i] == message) {
			recount->repeats++;
			return;
		}
}
