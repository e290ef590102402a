/* SPDX-License-Identifier: MIT */
/* What the steps of a sender share; see sender.h. */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "output/options.h"
#include "publish/sender.h"
#include "publish/verdict.h"
#include "tool/memory.h"
#include "tool/tool.h"

enum { MAX_KEPT = 4 << 20 };

void
sender_fail(struct sender *s, int status, const char *fmt, ...)
{
	va_list ap;

	shutdown_enter(&s->shutdown, SEND_DRAINING);
	if (s->error.status != EX_OK)
		return;
	s->error.status = status;
	va_start(ap, fmt);
	vsnprintf(s->error.text, sizeof s->error.text, fmt, ap);
	va_end(ap);
	s->error.printed = s->plan.spool == NULL || !verdict_is_outage(status);
	if (s->error.printed)
		tool_warn("%s", s->error.text);
}

void
sender_append(struct send_error *e, const char *fmt, ...)
{
	size_t len = strlen(e->text);
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(e->text + len, sizeof e->text - len, fmt, ap);
	va_end(ap);
}

bool
sender_chats(const struct sender *s)
{
	return s->plan.single && (publish_options.chat == CHAT_ALWAYS ||
	    (publish_options.chat == CHAT_AUTO && s->in.name == NULL && isatty(STDOUT_FILENO)));
}

/*
 * The session always gets one record, even while the broker takes none, because only that starts its time limit.
 * One unsettled record keeps all later ones in memory for the reject file or backup, so that amount is limited too.
 */
bool
sender_has_room(const struct sender *s)
{
	const struct kept *copies = &s->rejects.kept;
	uint64_t kept = s->in.records - s->ledger.settled;
	bool keeps_much = kept >= MAX_KEPT || memory_is_full(MEMORY_REJECTS, (size_t)(copies->end - copies->start)) ||
	    memory_is_full(MEMORY_LEDGER, (size_t)kept * sizeof *s->ledger.records.ring);

	return (rmq_can_publish(s->mq) && !keeps_much) || rmq_counts(s->mq).unsettled == 0;
}
