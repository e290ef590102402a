/* SPDX-License-Identifier: MIT */
/* What became of each record of the input: settled, set aside, or where to go on. */

#include <errno.h>
#include <string.h>

#include "publish/sender.h"
#include "tool/tool.h"

bool
ledger_add(struct sender *s)
{
	if (!records_put(&s->records, s->in.records, input_position(&s->in), s->settled))
		return false;
	records_at(&s->records, s->in.records)->kept_end = rejects_offset(&s->rejects);
	return true;
}

/* The input can be resumed at the first record that was neither delivered nor set aside. */
void
ledger_note_failed(struct sender *s, uint64_t number)
{
	if (s->first_failed != 0 && s->first_failed <= number)
		return;
	s->first_failed = number;
	s->resume_at = records_at(&s->records, number - 1)->end;
}

static bool
write_reject(struct sender *s, uint64_t number)
{
	uint64_t start = records_at(&s->records, number - 1)->kept_end;

	if (rejects_write(&s->rejects, start, records_at(&s->records, number)->kept_end))
		return true;
	sender_fail(s, EX_IOERR, "cannot write reject file '%s': %s", s->rejects.name, named_strerror(errno));
	return false;
}

/* Without a word. */
static void
set_aside(struct sender *s, uint64_t number)
{
	bool written = (s->plan.skip || s->piped) && write_reject(s, number);

	if (!s->plan.skip || !written)
		ledger_note_failed(s, number);
}

/* Whenever it was found. */
void
ledger_note_rejected(struct sender *s, uint64_t number, int status)
{
	if (s->first_rejected != 0 && s->first_rejected <= number)
		return;
	s->first_rejected = number;
	s->rejected_status = status;
}

/* The input cannot compute the line of an earlier record if records have several lines. */
const char *
ledger_place(const struct sender *s, uint64_t number)
{
	if (s->in.firstline == NULL)
		return source_place(&s->in, number);
	return source_line(&s->in, records_at(&s->records, number - 1)->end.lines + 1);
}

void
ledger_reject(struct sender *s, uint64_t number, int status, const char *why, size_t len)
{
	const char *place = ledger_place(s, number);

	if (s->plan.skip) {
		tool_warn("cannot send %s: %.*s", place, (int)len, why);
		ledger_note_rejected(s, number, status);
		set_aside(s, number);
		return;
	}
	ledger_note_failed(s, number);
	sender_fail(s, status, "cannot send %s: %.*s", place, (int)len, why);
	if (s->rejects.name != NULL)
		write_reject(s, number);
}

/* How many records there are before the first one that is neither delivered nor set aside. */
static uint64_t
done(const struct sender *s)
{
	return s->first_failed != 0 && s->first_failed <= s->settled ? s->first_failed - 1 : s->settled;
}

static struct input_position
next_position(const struct sender *s)
{
	uint64_t number = done(s);

	return s->first_failed == number + 1 ? s->resume_at : records_at(&s->records, number)->end;
}

uint64_t
ledger_next_offset(const struct sender *s)
{
	return next_position(s).offset;
}

static void
confirm_followed(const struct sender *s)
{
	if (s->follow != NULL)
		follow_confirm(s->follow, next_position(s));
}

/* Blank lines and "]" after the last record are done when it is. */
void
ledger_extend(struct sender *s)
{
	records_at(&s->records, s->in.records)->end = input_position(&s->in);
	confirm_followed(s);
}

/* What was set aside must be on the disk before a checkpoint passes it. */
void
ledger_save_checkpoint(struct sender *s)
{
	if (!rejects_sync(&s->rejects))
		sender_fail(s, EX_IOERR, "cannot write reject file '%s': %s", s->rejects.name, strerror(errno));
	else if (checkpoint_save(&s->checkpoint, next_position(s), done(s)))
		return;
	else if (errno == ESTALE)
		sender_fail(s, EX_IOERR,
		    "cannot continue reading '%s': the file was overwritten while it was being read", s->in.name);
	else
		sender_fail(s, EX_IOERR, "cannot write checkpoint '%s': %s", s->checkpoint.state.path, strerror(errno));
}

/* That it came back, or was given up, is certain now. */
static void
settle(struct sender *s, uint64_t number)
{
	struct input_record *r = records_at(&s->records, number);
	bool failed = r->returned || r->given_up;

	r->returned = r->given_up = false;
	if (failed)
		set_aside(s, number);
}

/* What is settled by now will not change; where it lies in the input is known until the next record is read. */
void
ledger_settle(struct sender *s)
{
	uint64_t last = s->counts.unsettled == 0 ? s->in.records : s->counts.settled_through;

	if (s->settled < last && !s->plan.single)
		s->deadline = -1;
	while (s->settled < last)
		settle(s, ++s->settled);
	rejects_forget(&s->rejects, records_at(&s->records, s->settled)->kept_end);
	confirm_followed(s);
}

uint64_t
ledger_unsent(const struct sender *s)
{
	uint64_t last = s->too_long > s->in.records ? s->too_long : s->in.records;

	return last - s->resumed - s->empty_lines - s->bad - s->counts.accepted +
	    s->counts.unsettled - s->counts.in_doubt;
}
