/* SPDX-License-Identifier: MIT */
/*
 * verdict - decides a move's exit status, which causes get a line, and how many messages are in doubt; no I/O
 *
 * A message is "in doubt" if it may be in both the source and the target, or twice in the target.
 *
 * The first failure in enum move_cause gives the status.  If messages may be in both places, 75 replaces 1 and 69.  If
 * the last acks may be lost, it also replaces 0 and the status of a bad message.  If a stop has left copies unconfirmed
 * or refused, the status is always 75.
 *
 * The statuses are EX_FEWER (1), EX_DATAERR (65), EX_NOUSER (67), EX_UNAVAILABLE (69) and EX_TEMPFAIL (75).
 */
#ifndef MOVE_VERDICT_H
#define MOVE_VERDICT_H

#include "move/ledger.h"

enum move_cause {
	/* Failures of the whole move.  move_fail() and target_finish() have already printed the first two. */
	MOVE_RUN,
	MOVE_TARGET,
	MOVE_SOURCE,
	/* Failures of single messages: this one and the next ones, one for each failure in enum move_stay. */
	MOVE_STAYED,
	/* Other failures.  They follow the STAY_UNMATCHED values that MOVE_STAYED reserves. */
	MOVE_GREW = MOVE_STAYED + STAY_UNMATCHED,	/* the source grew, as refused copies came back to it */
	MOVE_PREFETCH_FULL,
	MOVE_FEWER,		/* --count was not reached */
	MOVE_FAILURES,
	/* Doubts. */
	MOVE_UNCONFIRMED,	/* the target has not confirmed some copies */
	MOVE_LAST_ACKS,		/* the source's channel was not closed in order, so the last acks may be lost */
	MOVE_UNVERIFIED,	/* the source has not answered since some acks, so they may be lost */
	MOVE_ABANDONED,		/* the connection ended with deliveries that a quorum queue may now drop */
	MOVE_DROPPED,		/* a consumer timeout took back messages that were at the stated delivery limit */
	/* Messages that the move has not reached. */
	MOVE_CUT_SHORT,		/* a signal or --count came before the end of the queue */
	MOVE_LEFT_OUT,
	MOVE_CAUSES
};

struct move_facts {
	struct move_totals totals;

	/* Failures, each as an exit status or 0. */
	int		 run_status;	/* of the move itself, such as 1 at its time limit, or a failed command's */
	int		 target_status, source_status;
	int		 refused_status;	/* of the first message that stayed as STAY_REFUSED */
	bool		 same_error;	/* the source has failed with the error of the target */

	/* Options. */
	uint64_t	 count;		/* --count; 0: none */
	bool		 until_done;
	bool		 publishes;	/* false for --discard and --dry-run */

	/* Why the move has stopped. */
	int		 signal;	/* 0: none */
	bool		 drained;	/* it has reached the end of the source */
	bool		 prefetch_full;	/* skipped messages fill the prefetch, so that no more can come */
	bool		 grew;		/* the target dead-letters refused copies into the source */

	/* How it has ended. */
	bool		 left_out;	/* it may have passed over messages that no filter excluded */
	bool		 unreadable;	/* filters could not read some bodies; match_report() prints the line */
	bool		 retries_ended;	/* a stop has cut --retry-time short */
	bool		 closed;	/* the broker has confirmed the close of the source, or is gone */
	bool		 lost_at_end;	/* the source was lost during the stop, after messages had been sent */
	bool		 abandoned;	/* the connection ended with deliveries that a quorum queue may now drop */
	bool		 copy_failed;	/* a message near its delivery limit was requeued without a copy */
	bool		 dropped;	/* see MOVE_DROPPED */

	/* Messages that may be in both places, beside totals.again and totals.in_flight; see audit.h. */
	uint64_t	 lost_acks;	/* their acks were sent shortly before a connection was lost */
	uint64_t	 unverified_acks;	/* the source has not answered since their acks */

	/* Messages that may have arrived twice in the target. */
	uint64_t	 redelivered;	/* by the source */
	uint64_t	 resent;	/* after the connection to the target was lost */
	uint64_t	 rerouted;	/* after a return exchange had vanished */
};

struct move_verdict {
	int		 status;
	bool		 by_signal;	/* the process must end by SIGINT */
	bool		 reports[MOVE_CAUSES];	/* whether the cause gets a line */
	bool		 worked;	/* it has examined a message */
	uint64_t	 in_doubt;
	uint64_t	 resent;	/* without the unconfirmed ones */
};

struct move_verdict move_verdict_decide(const struct move_facts *f);

#endif
