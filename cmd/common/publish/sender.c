/* SPDX-License-Identifier: MIT */
/* What the parts of a sender ask of it and tell it. */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "output/options.h"
#include "publish/sender.h"
#include "tool/tool.h"

enum { KEPT_MOST = 64 << 20, RECORDS_MOST = 4 << 20 };	/* bytes of the input; records */

void
sender_fail(struct sender *s, int status, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	shutdown_enter(&s->shutdown, SEND_DRAINING);
	if (s->status != EX_OK)
		return;
	if (!sender_keeps(s, status))
		tool_warn("%s", text);
	strlcpy(s->error, text, sizeof s->error);
	s->status = status;
}

/* Whatever is wrong with the message, its destination or who sends it would be wrong later too. */
bool
sender_keeps(const struct sender *s, int status)
{
	return s->plan.spool != NULL && (status == EX_NOHOST || status == EX_UNAVAILABLE || status == EX_TEMPFAIL ||
	    status == EX_PROTOCOL);
}

bool
sender_chats(const struct sender *s)
{
	return s->plan.single &&
	    (publish_options.chat == CHAT_ALWAYS || (publish_options.chat == CHAT_AUTO && s->in.name == NULL && isatty(STDOUT_FILENO)));
}

/*
 * A broker that takes nothing for now is handed one record all the same: from then on the session has a limit of time,
 * and before, nobody waits for it.  What is kept for the reject file, because of one that waits, has a limit as well.
 */
bool
sender_has_room(const struct sender *s)
{
	bool keeps_much = s->rejects.input.len >= KEPT_MOST || s->in.records - s->ledger.settled >= RECORDS_MOST;

	return (rmq_can_publish(s->mq) && !keeps_much) || rmq_counts(s->mq).unsettled == 0;
}
