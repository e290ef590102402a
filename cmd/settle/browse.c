/* SPDX-License-Identifier: MIT */
/* See browse.h. */
#include "settle/browse.h"

/* Near the limit, nothing may be in flight: the last prefetch must be exact. */
void
browse_run(struct browse *s, struct rmq *mq, unsigned consumer, uint64_t held)
{
	struct rmq_window w;

	if (held == 0 || s->pausing || s->limit <= s->prefetch)
		return;
	w = rmq_window(mq, consumer);
	if (!w.saturated || w.unsettled >= s->limit ||
	    w.unsettled > held + (s->limit - w.unsettled >= s->prefetch ? w.prefetch / 2 : 0))
		return;
	s->in_flight = (uint16_t)(w.unsettled > held ? w.unsettled - held : 0);
	s->pausing = true;
	rmq_stop_consuming(mq);
}

void
browse_resume(struct browse *s, struct rmq *mq, size_t consumers)
{
	uint16_t prefetch = (uint16_t)(s->prefetch - s->in_flight);

	for (unsigned i = 0; i < consumers && s->pausing; i++) {
		uint64_t unsettled = rmq_window(mq, i).unsettled;
		uint64_t room = unsettled < s->limit ? s->limit - unsettled : 0;

		rmq_prefetch(mq, i, room < prefetch ? (uint16_t)room : prefetch, 0);
	}
	s->pausing = false;
	rmq_resume_consuming(mq);
}

void
browse_lost(const struct browse *s, struct rmq *mq, size_t consumers)
{
	for (unsigned i = 0; i < consumers && s->limit > s->prefetch; i++)
		rmq_prefetch(mq, i, s->prefetch, 0);
}
