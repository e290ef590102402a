/* SPDX-License-Identifier: MIT */
/* See flush.h: one message of a flush, and its file. */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "spool/flush.h"
#include "tool/tool.h"

void
flush_fail(struct flush *f, int status, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	tool_warn("%s", text);
	if (f->status == EX_OK)
		f->status = status;
}

/* The message stays where it is, and others go on. */
static void
leave(struct flush *f, size_t i, const char *verb)
{
	flush_fail(f, EX_IOERR, "cannot %s message %s: %s", verb, f->shelf.names[i], strerror(errno));
	f->items[i].fate = NOT_TAKEN;
	f->left++;
}

void
item_set_aside(struct flush *f, size_t i, const char *which, const char *why)
{
	if (!shelf_set_aside(f->dir, f->shelf.names[i], which, why)) {
		leave(f, i, "move");
		return;
	}
	f->items[i].fate = DONE;
	f->aside++;
}

/* What fails for want of memory is no fault of the message: it stays. */
void
item_refused(struct flush *f, size_t i, const char *which, const struct rmq_error *why)
{
	if (why->status != RMQ_BAD_RECORD)
		tool_fail(EX_OSERR, "cannot send message %s: %s", f->shelf.names[i], why->text);
	item_set_aside(f, i, which, why->text);
}

/* Somebody may have dropped it meanwhile. */
void
item_delivered(struct flush *f, size_t i)
{
	if (!shelf_remove(f->dir, STORE_NEW, f->shelf.names[i]) && errno != ENOENT) {
		leave(f, i, "remove delivered");
		return;
	}
	f->items[i].fate = DONE;
	f->delivered++;
}

bool
item_load(struct flush *f, size_t i)
{
	struct item *it = &f->items[i];
	struct rmq_error why;

	if (f->loaded == i + 1)
		return true;
	f->loaded = 0;
	if (!shelf_read(f->dir, f->shelf.names[i], &f->text)) {
		if (errno != ENOENT)
			leave(f, i, "read");
		it->fate = it->fate == WAITS ? DONE : it->fate;
		return false;
	}
	if (!entry_read(&f->entry, (struct rmq_bytes){ f->text.len, f->text.data }, &why) ||
	    !rmq_envelope_parse(f->envelope, f->entry.envelope.data, f->entry.envelope.len, &why)) {
		item_refused(f, i, STORE_BAD, &why);
		return false;
	}
	if (it->place == NULL && (it->place = strndup(f->entry.place.data, f->entry.place.len)) == NULL)
		tool_fail(EX_OSERR, "cannot read the messages: out of memory");
	f->loaded = i + 1;
	return true;
}
