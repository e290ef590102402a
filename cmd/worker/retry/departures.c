/* SPDX-License-Identifier: MIT */
/* See departures.h. */
#include "worker/retry/departures.h"
#include "worker/retry/policy.h"

void
departures_expect(struct departures *d, int64_t delay_ms)
{
	int64_t due_at = rmq_now() + delay_ms;

	d->due_at = due_at > d->due_at ? due_at : d->due_at;
}

void
departures_add(struct departures *d, const struct task *t, enum task_fate fate)
{
	if (fate == FATE_COPIED && t->failure.delay == POLICY_DEAD) {
		d->dead++;
	} else if (fate == FATE_COPIED || (fate == FATE_REQUEUE_DELAYED && t->owned)) {
		d->retrying++;
		departures_expect(d, fate == FATE_COPIED ? t->failure.delay : policy_native_delay(t->attempt));
	} else if (fate == FATE_REJECT || fate == FATE_NACK) {
		d->rejected += t->owned;
	} else if (fate == FATE_ACK) {
		d->error_replies += t->reply != NULL;
	}
}

void
departures_delivered(struct departures *d, const struct rmq_delivery *delivery)
{
	d->retrying -= policy_native() ? delivery->redelivered : rmq_has_header(delivery->properties, "x-attempt");
}
