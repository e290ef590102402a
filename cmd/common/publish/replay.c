/* SPDX-License-Identifier: MIT */
/* See replay.h. */

#include <rmq.h>

#include "publish/replay.h"

enum { LATE = 1000, SKEW = 60000 };	/* ms; clocks of several senders may differ so much */

void
replay_start(struct replay *r, int64_t pace)
{
	*r = (struct replay){ .pace = pace, .due = -1 };
}

bool
replay_ready(struct replay *r, int64_t received_at)
{
	int64_t now = rmq_now(), due;

	r->due = -1;
	if (r->pace == 0 || received_at == 0)
		return true;
	if (received_at < r->newest && r->newest - received_at < SKEW)
		return true;
	due = r->at + (received_at - r->from) * 1000 / r->pace;
	if (r->from != 0 && now < due) {
		r->due = due;
		return false;
	}
	if (r->from == 0 || now > due + LATE) {
		r->from = received_at;
		r->at = now;
	}
	r->newest = received_at;
	return true;
}

int64_t
replay_time(const struct replay *r)
{
	return r->due;
}
