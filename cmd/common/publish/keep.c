/* SPDX-License-Identifier: MIT */
/* --spool: a message that no broker takes now waits on the disk.  See spool/store/store.h. */

#include <errno.h>
#include <string.h>

#include "publish/sender.h"
#include "spool/store/entry.h"
#include "spool/store/store.h"
#include "tool/tool.h"

void
keep_start(struct sender *s, const char *dir)
{
	if (!store_open(dir, true))
		tool_fail(EX_CANTCREAT, "cannot use spool '%s': %s", dir, strerror(errno));
	s->spool = dir;
}

/* The session has taken the message, which says that it could be sent, but nothing of it has left. */
void
keep_order(struct sender *s)
{
	sender_fail(s, EX_UNAVAILABLE, "it must not overtake earlier messages in the spool");
	s->hopeless = true;
}

void
keep_message(struct sender *s)
{
	const struct place place = { s->target->route, s->target->declare_queue, s->target->declare_exchange };
	struct rmq_buffer text = { 0 };

	if (!sender_keeps(s, s->status))
		return;
	if (s->in.records == 0) {
		tool_warn("%s", s->error);
		return;
	}
	errno = ENOMEM;
	if (entry_write(&s->message, &place, &text) && store_put(s->spool, text.data)) {
		tool_warn("saved the message in spool '%s': %s", s->spool, s->error);
		s->status = EX_OK;
	} else {
		tool_warn("cannot keep the message in spool '%s': %s; %s", s->spool, strerror(errno), s->error);
	}
	rmq_buffer_free(&text);
}
