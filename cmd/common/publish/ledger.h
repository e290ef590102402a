/* SPDX-License-Identifier: MIT */
/*
 * ledger - decides each record's outcome, the totals of a run, and where its input can be resumed; no I/O
 *
 * Records are numbered from 1.  A record is settled once it and all earlier ones have their final outcome.
 */
#ifndef PUBLISH_LEDGER_H
#define PUBLISH_LEDGER_H

#include "publish/records.h"

/* Other files only read this.  A record number of 0 means that there is no such record. */
struct send_ledger {
	bool		 requires_route;	/* a returned message is a failure */
	struct rmq_counts counts;		/* of the session */
	struct records	 records;		/* from `settled' to `added' */
	uint64_t	 resumed;		/* number of the last record that earlier runs delivered or skipped */
	uint64_t	 settled;		/* number of the last settled record */
	uint64_t	 added;			/* number of the last record that was passed to ledger_add() */
	uint64_t	 read;			/* number of the last record that was taken from the input */
	uint64_t	 bad, empty;		/* how many records never became messages */
	uint64_t	 first_returned, first_given_up, first_skipped, first_failed;
	int		 skipped_status;	/* the exit status for `first_skipped' */
	struct input_position resume_at;	/* where `first_failed' begins */
};

struct totals {
	uint64_t	 confirmed, returned, nacked, refused, in_doubt, unsent;	/* each record is in one */
	uint64_t	 unroutable;	/* equals `returned' if the run requires a route; otherwise 0 */
	uint64_t	 failed;	/* unroutable, nacked or refused */
	uint64_t	 undelivered;	/* failed, in doubt or unsent */
	uint64_t	 attempted;	/* all but those that were only read */
	uint64_t	 next_offset;	/* of ledger_position() */
};

/* These two return false if memory runs out.  `kept_end' is the record's rejects_offset(). */
bool	ledger_start(struct send_ledger *l, bool requires_route, uint64_t resumed, struct input_position position);
bool	ledger_add(struct send_ledger *l, struct input_position end, uint64_t kept_end);
void	ledger_extend(struct send_ledger *l, struct input_position end);	/* moves the end of the last record */
void	ledger_update(struct send_ledger *l, struct rmq_counts counts);

void	ledger_note_read(struct send_ledger *l, uint64_t number);	/* taken from the input, even if not added */
void	ledger_note_bad(struct send_ledger *l, uint64_t number);	/* invalid or too long */
void	ledger_note_empty(struct send_ledger *l);			/* no message; see key_skips() */
void	ledger_note_skipped(struct send_ledger *l, uint64_t number, int status);	/* refused, and passed over */
void	ledger_note_failed(struct send_ledger *l, uint64_t number);	/* the next run must read it again */
/* These two return true if no earlier record has the same outcome so far. */
bool	ledger_note_returned(struct send_ledger *l, uint64_t number);
bool	ledger_note_given_up(struct send_ledger *l, uint64_t number);

bool	ledger_is_undelivered(const struct send_ledger *l, uint64_t number);	/* returned or given up */
/* Settles what the counts allow, but stops at each undelivered record and returns it.  Returns 0 when it is done. */
uint64_t ledger_settle(struct send_ledger *l);
/* The number of leading records that are delivered or skipped, and the position after them. */
uint64_t ledger_done(const struct send_ledger *l);
struct input_position ledger_position(const struct send_ledger *l);
struct totals ledger_totals(const struct send_ledger *l);

#endif
