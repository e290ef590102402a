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
give_up(void *ledger, uint64_t number)
{
	ledger_note_given_up(ledger, number);
}

static void
reject_unsettled(struct sender *s)
{
	rmq_each_unsettled(s->mq, give_up, &s->ledger);
	for (uint64_t number = s->ledger.settled + 1; number <= s->ledger.added; number++)
		if (ledger_is_undelivered(&s->ledger, number))
			track_write_reject(s, number);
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

	for (bool skipping = s->skipping;; skipping = false) {
		if (s->rejects.name != NULL && !skipping)
			input_complete_record(&s->in);
		status = skipping ? INPUT_TOO_LONG : input_next_buffered(&s->in, &record);
		if (status == INPUT_TOO_LONG || status == INPUT_MALFORMED) {
			if (input_skip(&s->in, &record) != INPUT_RECORD)
				return record.len;
		} else if (status != INPUT_RECORD) {
			return s->in.buffer.len - s->in.taken;
		} else if (key_skips(record)) {
			ledger_note_empty(&s->ledger);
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
	const struct totals t = ledger_totals(&s->ledger);
	uint64_t count = t.undelivered;
	char doubt[64] = "", file[1024] = "", rest[80] = "";

	if (t.in_doubt > 0)
		snprintf(doubt, sizeof doubt, " (%ju unconfirmed may have arrived)", (uintmax_t)t.in_doubt);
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
unsent_report(struct sender *s, int status)
{
	uint64_t processed = s->in.records - s->ledger.empty;
	size_t partial;
	int error;

	if (!s->piped || !s->link.was_up)
		return;
	reject_unsettled(s);
	partial = !s->in.whole ? reject_buffered(s) : s->in.records == 0 ? s->in.buffer.len : 0;
	ledger_note_read(&s->ledger, s->in.records);
	error = rejects_flush(&s->rejects) ? s->rejects.write_error : s->rejects.error;
	if (error != 0 && status != EX_IOERR)
		tool_warn("cannot write reject file '%s': %s", s->rejects.name, named_strerror(error));
	/* The count is printed only if there are records that the earlier error message did not cover. */
	if ((!s->in.whole || status == EX_OK) &&
	    (s->ledger.counts.unsettled > 0 || s->in.records - s->ledger.empty > processed))
		/* EX_OSERR means that memory ran out, so that a record may be missing from the reject file. */
		print_count(s, partial, error == 0 && status != EX_OSERR);
	else if (partial > 0 && s->ledger.read == s->in.records && s->next != INPUT_INVALID)
		tool_warn("an incomplete record of %zu byte%s was read from %s but not sent", partial, plural(partial),
		    s->in.name);
}
