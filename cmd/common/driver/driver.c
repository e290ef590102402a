/* SPDX-License-Identifier: MIT */
/* The start and the finish of a run; see driver.h. */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "driver/steps.h"
#include "loop/loop.h"
#include "tool/tool.h"

void
driver_init(struct driver *d, const struct driver_config *config, struct rmq *mq)
{
	struct driver_scan *s = tool_allocated(calloc(1, sizeof *s + config->scan.nqueues * sizeof *s->rest));

	*d = (struct driver){ .config = *config, .mq = mq, .scan = s, .cancel_at = -1, .give_up_at = -1 };
	s->browse = browse_new(&config->scan, mq, config->session);
	d->unsettled = unsettled_new(config->session, mq, config->scan.requeues);
	s->copy_test = copy_test_new(config->session, mq, config->scan.timeout);
	s->safeguard = safeguard_new(&d->config.scan, mq, config->session, s->browse, d->unsettled);
}

const char *
driver_queue(const struct driver *d, size_t consumer)
{
	const char *queue = d->config.scan.queues[consumer % d->config.nqueues];

	return queue != NULL ? queue : rmq_named_queue(d->mq);
}

static void
abandon_deliveries(struct driver *d)
{
	struct driver_scan *s = d->scan;

	safeguard_sync(s->safeguard);
	unsettled_requeue_all(d->unsettled);
	unsettled_abort(d->unsettled,
	    d->interrupt.repeats > 0 ? "interrupted again" : "the run ended before the broker confirmed the copy");
	if (rmq_failed(d->mq))
		safeguard_lost(s->safeguard);
	unsettled_lost(d->unsettled);
	d->copy_failed |= safeguard_finish(s->safeguard);
	d->dropped = unsettled_dropped(d->unsettled);
	unsettled_free(d->unsettled);
	copy_test_free(s->copy_test);
}

void
driver_finish(struct driver *d)
{
	abandon_deliveries(d);
	d->stage = MAX(d->stage, DRIVER_STOPPING);
	d->abandoned = browse_abandoned(d->scan->browse);
	for (unsigned i = 0; i < d->config.scan.nqueues; i++) {
		d->gave_up = d->gave_up || driver_progress(d, i).gave_up;
		d->still_ready += d->scan->rest[i].ready;
	}
	d->error = *rmq_error(d->mq);
	strlcpy(d->trouble, rmq_trouble(d->mq), sizeof d->trouble);
	if (!d->link.up && d->interrupt.repeats == 0)
		loop_close_unready(d->mq);
	rmq_free(d->mq);
}

void
driver_report(const struct driver *d, enum driver_purpose purpose)
{
	for (unsigned i = 0; i < d->config.scan.nqueues; i++) {
		const char *queue = d->config.scan.queues[i];

		if (driver_progress(d, i).gave_up)
			tool_warn("warning: the scan of queue '%s' may be incomplete: new messages kept arriving, and "
			    "can overtake older ones of a lower priority", queue);
		if (d->drained && d->scan->rest[i].shared && purpose != DRIVER_TAKES)
			tool_warn("warning: messages that the consumers of queue '%s' are working on %s", queue,
			    purpose == DRIVER_COUNTS ? "are not counted" : "were not examined");
	}
}

void
driver_free(struct driver *d)
{
	browse_free(d->scan->browse);
	free(d->scan);
}
