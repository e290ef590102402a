/* SPDX-License-Identifier: MIT */
/* See health.h. */
#include "worker/control/health.h"

uint64_t
health_job_failed(struct health *h)
{
	return h->failures += h->state == HEALTH_PASSING;
}

bool
health_job_started(struct health *h, size_t slots, int64_t delivered_at)
{
	return h->starts++ < slots && delivered_at <= h->checked_at + HEALTH_DIRECT_MS;
}

int64_t
health_due_at(const struct health *h)
{
	if (h->running)
		return -1;
	if (h->state == HEALTH_FAILING)
		return h->checked_at + HEALTH_INTERVAL_MS;
	return h->state == HEALTH_STARTING || health_unanswered(h) > 0 ? 0 : -1;
}

void
health_check_started(struct health *h)
{
	h->running = true;
	h->covered = h->failures;
}

void
health_check_ended(struct health *h, bool passed, int64_t now)
{
	if (h->state != (passed ? HEALTH_PASSING : HEALTH_FAILING))
		h->changed_at = now;
	h->state = passed ? HEALTH_PASSING : HEALTH_FAILING;
	h->answered = passed ? h->covered : h->failures;
	h->running = false;
	h->checked_at = now;
	h->starts = 0;
}
