/* SPDX-License-Identifier: MIT */
/* Gives back what a stopped run holds: copies the messages near their delivery limit, and requeues the others. */
#include <rmq_tuning.h>

#include "driver/steps.h"

/* Returns whether the scan may take all messages of some queue.  The consumers resume together, so others get one. */
static bool
raise_prefetches(struct driver *d)
{
	bool any = false;

	for (unsigned i = 0; i < d->config.scan.nqueues; i++) {
		bool takes_all = safeguard_may_take_all(d->scan->safeguard, i);

		rmq_prefetch(d->mq, i, takes_all ? UINT16_MAX : 1, 0);
		any = any || takes_all;
	}
	return any;
}

/* While a full queue refuses the copies, the scan consumes again, and holds all that it gets until they are done. */
static void
make_room(struct driver *d)
{
	struct driver_scan *s = d->scan;
	const struct copies *copies = unsettled_copies(d->unsettled);

	if (s->making_room && copies_idle(copies)) {
		rmq_stop_consuming(d->mq);
		s->making_room = false;
	} else if (!s->making_room && d->stage == DRIVER_STOPPED && copies_refused(copies) && raise_prefetches(d)) {
		rmq_resume_consuming(d->mq);
		unsettled_hold_rest(d->unsettled);
		d->stage = DRIVER_STOPPING;
		s->making_room = true;
	}
}

/* A run that has held nothing on purpose tests its copies only now, to learn their route. */
bool
driver_requeue(struct driver *d)
{
	struct driver_scan *s = d->scan;
	struct copies *copies = unsettled_copies(d->unsettled);

	make_room(d);
	if (d->stage != DRIVER_STOPPED)
		return false;
	if (!s->requeuing)
		copy_test_require(s->copy_test, safeguard_any_exhausted(s->safeguard));
	s->requeuing = true;
	if (d->link.up && copy_test_session(s->copy_test) != NULL)
		return false;
	unsettled_flush(d->unsettled, 1);
	if (d->link.up && !rmq_failed(d->mq) && !safeguard_count_before(s->safeguard))
		return false;
	if (copy_test_by_exchange(s->copy_test))
		copies_use_exchange(copies);
	unsettled_requeue_all(d->unsettled);
	return !d->link.up || copies_idle(copies);
}
