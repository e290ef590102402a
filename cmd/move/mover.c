/* SPDX-License-Identifier: MIT */
/* What the parts of a move ask of it and tell it. */

#include <stdarg.h>
#include <stdio.h>

#include "move/mover.h"
#include "tool/tool.h"

bool
move_outranks(const struct mover *m, int status)
{
	return m->status == EX_OK || (status == EX_TEMPFAIL && (m->status == EX_FEWER || m->status == EX_UNAVAILABLE));
}

void
move_fail(struct mover *m, int status, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	move_stop(m);
	if (!move_outranks(m, status))
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	tool_warn("%s", text);
	m->status = status;
}

void
move_stop(struct mover *m)
{
	if (m->ending >= ENDING_STOPPING)
		return;
	ending_reach(&m->ending, ENDING_STOPPING);
	m->to->stopping = true;
	if (m->consuming)
		rmq_stop_consuming(m->from);	/* without a connection too: the next one is not to subscribe */
	else
		ending_reach(&m->ending, ENDING_STOPPED);
}

bool
move_is_late(const struct mover *m)
{
	return m->end_at >= 0 && rmq_now() >= m->end_at;
}

uint64_t
move_done(const struct mover *m)
{
	return m->to->ops->keeps_originals ? m->wanted : m->moved;
}

uint64_t
move_examined(const struct mover *m)
{
	return m->wanted + m->unmatched + m->nowhere + m->untransformed;
}
