/* SPDX-License-Identifier: MIT */
/* See ledger.h. */

#include "publish/ledger.h"

bool
ledger_start(struct send_ledger *l, bool requires_route, uint64_t resumed, struct input_position position)
{
	*l = (struct send_ledger){ .requires_route = requires_route };
	l->resumed = l->settled = l->added = l->read = resumed;
	return records_put(&l->records, resumed, position, resumed);
}

bool
ledger_add(struct send_ledger *l, struct input_position end, uint64_t kept_end)
{
	if (!records_put(&l->records, l->added + 1, end, l->settled))
		return false;
	l->read = ++l->added;
	records_at(&l->records, l->added)->kept_end = kept_end;
	return true;
}

void
ledger_extend(struct send_ledger *l, struct input_position end)
{
	records_at(&l->records, l->added)->end = end;
}

void
ledger_update(struct send_ledger *l, struct rmq_counts counts)
{
	l->counts = counts;
}

void
ledger_note_read(struct send_ledger *l, uint64_t number)
{
	if (number > l->read)
		l->read = number;
}

void
ledger_note_bad(struct send_ledger *l, uint64_t number)
{
	ledger_note_read(l, number);
	l->bad++;
}

void
ledger_note_empty(struct send_ledger *l)
{
	l->empty++;
}

/* Outcomes arrive in any order, but the first record in the input is the one that counts. */
static bool
note_first(uint64_t *first, uint64_t number)
{
	if (*first != 0 && *first <= number)
		return false;
	*first = number;
	return true;
}

void
ledger_note_skipped(struct send_ledger *l, uint64_t number, int status)
{
	if (note_first(&l->first_skipped, number))
		l->skipped_status = status;
}

void
ledger_note_failed(struct send_ledger *l, uint64_t number)
{
	ledger_note_read(l, number);
	if (note_first(&l->first_failed, number))
		l->resume_at = records_at(&l->records, number - 1)->end;
}

bool
ledger_note_returned(struct send_ledger *l, uint64_t number)
{
	records_at(&l->records, number)->returned = true;
	return note_first(&l->first_returned, number);
}

bool
ledger_note_given_up(struct send_ledger *l, uint64_t number)
{
	records_at(&l->records, number)->given_up = true;
	return note_first(&l->first_given_up, number);
}

bool
ledger_is_undelivered(const struct send_ledger *l, uint64_t number)
{
	const struct input_record *r = records_at(&l->records, number);

	return r->returned || r->given_up;
}

uint64_t
ledger_settle(struct send_ledger *l)
{
	uint64_t last = l->counts.unsettled == 0 ? l->added : l->counts.settled_through;

	while (l->settled < last)
		if (ledger_is_undelivered(l, ++l->settled))
			return l->settled;
	return 0;
}

uint64_t
ledger_done(const struct send_ledger *l)
{
	return l->first_failed != 0 && l->first_failed <= l->settled ? l->first_failed - 1 : l->settled;
}

struct input_position
ledger_position(const struct send_ledger *l)
{
	return l->first_failed == ledger_done(l) + 1 ? l->resume_at : records_at(&l->records, l->settled)->end;
}

struct totals
ledger_totals(const struct send_ledger *l)
{
	const struct rmq_counts *c = &l->counts;
	struct totals t = { c->confirmed, c->returned, c->nacked, c->refused + l->bad, c->in_doubt };

	t.attempted = c->accepted + l->bad;
	t.unsent = (l->read - l->resumed - l->empty - t.attempted) + (c->unsettled - c->in_doubt);
	t.unroutable = l->requires_route ? t.returned : 0;
	t.failed = t.unroutable + t.nacked + t.refused;
	t.undelivered = t.failed + t.in_doubt + t.unsent;
	t.next_offset = ledger_position(l).offset;
	return t;
}
