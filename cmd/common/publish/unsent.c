/* SPDX-License-Identifier: MIT */
/* Saves and reports the records that were read from a pipe but not sent.  A file is resumed at an offset instead. */

#include <stdio.h>
#include <string.h>

#include "input/pipe.h"
#include "publish/key.h"
#include "publish/sender.h"
#include "tool/plural.h"
#include "tool/tool.h"

static void
give_up(void *records, uint64_t number)
{
	records_at(records, number)->given_up = true;
}

static void
reject_unsettled(struct sender *s)
{
	rmq_each_unsettled(s->mq, give_up, &s->records);
	for (uint64_t number = s->settled + 1; number <= s->in.records; number++) {
		const struct input_record *r = records_at(&s->records, number);

		if (r->returned || r->given_up)
			rejects_write(&s->rejects, records_at(&s->records, number - 1)->kept_end, r->kept_end);
	}
}

/*
 * Writes the records in the input buffer to the reject file.  An incomplete last record is left out, since it would be
 * resent as a whole message; its size is returned.
 */
static size_t
reject_buffered(struct sender *s)
{
	struct rmq_bytes record;
	enum input_status status;

	for (;; s->skipping = false) {
		if (s->rejects.name != NULL && !s->skipping)
			input_complete_record(&s->in);
		status = s->skipping ? INPUT_TOO_LONG : input_next_buffered(&s->in, &record);
		if (status == INPUT_TOO_LONG || status == INPUT_MALFORMED) {
			if (input_skip(&s->in, &record) != INPUT_RECORD)
				return record.len;
		} else if (status != INPUT_RECORD) {
			return s->in.buffer.len - s->in.taken;
		} else if (key_skips(record)) {
			s->empty_lines++;
			continue;
		} else if (s->in.firstline != NULL) {
			/* With --multiline the final newline is kept, or an empty last line would be lost. */
			record.len = (size_t)(s->in.end - s->in.start);
		}
		rejects_write_piece(&s->rejects, record, true);
	}
}

static void
print_count(const struct sender *s, size_t partial, bool saved)
{
	const struct rmq_counts *c = &s->counts;
	uint64_t count = ledger_unsent(s) + c->in_doubt + c->nacked + c->refused + s->bad +
	    (s->plan.target.route == ROUTE_YES ? c->returned : 0);
	char doubt[64] = "", file[1024] = "", rest[80] = "";

	if (c->in_doubt > 0)
		snprintf(doubt, sizeof doubt, " (%ju unconfirmed may have arrived)", (uintmax_t)c->in_doubt);
	if (s->rejects.name == NULL)
		strlcpy(file, "; use --reject-file to keep such records", sizeof file);
	else if (saved)
		snprintf(file, sizeof file, "; saved in '%s'", s->rejects.name);
	if (partial > 0)
		snprintf(rest, sizeof rest, "; dropped %zu byte%s of an incomplete record", partial, plural(partial));
	tool_warn("%ju record%s read from %s but not sent%s%s%s", (uintmax_t)count, count == 1 ? " was" : "s were",
	    s->in.name, doubt, file, rest);
}

void
unsent_report(struct sender *s)
{
	uint64_t processed = s->in.records - s->empty_lines;
	size_t partial;
	int error;

	if (!s->piped || !s->link.was_up)
		return;
	reject_unsettled(s);
	partial = !s->in.whole ? reject_buffered(s) : s->in.records == 0 ? s->in.buffer.len : 0;
	error = rejects_sync(&s->rejects) ? s->rejects.write_error : s->rejects.error;
	if (error != 0 && s->status != EX_IOERR)
		tool_warn("cannot write reject file '%s': %s", s->rejects.name, named_strerror(error));
	/* The count is printed only if there are records that the earlier error message did not cover. */
	if ((!s->in.whole || s->status == EX_OK) &&
	    (s->counts.unsettled > 0 || s->in.records - s->empty_lines > processed))
		/* EX_OSERR means that memory ran out, so that a record may be missing from the reject file. */
		print_count(s, partial, error == 0 && s->status != EX_OSERR);
	else if (partial > 0 && s->too_long <= s->in.records && s->next != INPUT_INVALID)
		tool_warn("an incomplete record of %zu byte%s was read from %s but not sent", partial, plural(partial),
		    s->in.name);
}
