/* SPDX-License-Identifier: MIT */
/* What the parts of a move ask of it and tell it. */

#include <stdarg.h>
#include <stdio.h>

#include "match/hooks.h"
#include "move/mover.h"
#include "tool/tool.h"

void
move_fail(struct mover *m, int status, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	driver_stop(&m->source);
	if (status == m->status)
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	tool_warn("%s", text);
	m->status = m->status != EX_OK ? m->status : status;
}

/* A dry run has given each delivery to the scan on its arrival.  A message that failed may have a transformed body. */
void
move_hold(struct mover *m, const struct rmq_delivery *d, enum move_stay reason)
{
	bool has_failed = reason == STAY_REFUSED || reason == STAY_NOWHERE;

	move_ledger_hold(&m->ledger, reason);
	if (!m->plan->dry_run)
		driver_hold(&m->source, d->tag, has_failed && hooks_options()->transform != NULL ? NULL : d);
}

uint64_t
move_done(const struct mover *m)
{
	return m->to->ops->keeps_originals ? m->ledger.totals.selected : m->ledger.totals.moved;
}
