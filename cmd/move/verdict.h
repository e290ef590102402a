/* SPDX-License-Identifier: MIT */
/*
 * verdict - decides a move's exit status, which causes get a line, and how many messages are in doubt; no I/O
 *
 * The first failure in enum move_cause gives the status.  If messages are in doubt, 75 replaces 1 and 69.  If the last
 * acks may be lost, it also replaces the status of a bad message.  If a stop has left copies unconfirmed or refused,
 * the status is always 75.
 */
#ifndef MOVE_VERDICT_H
#define MOVE_VERDICT_H

#include "move/ledger.h"

enum move_cause {
	MOVE_RUN, MOVE_TARGET, MOVE_SOURCE,	/* move_fail() and target_finish() print the first two */
	MOVE_STAYED,	/* and the next ones, for each failure in enum move_stay */
	MOVE_GREW = MOVE_STAYED + STAY_UNMATCHED, MOVE_PREFETCH_FULL, MOVE_FEWER,
	MOVE_FAILURES,	/* doubts follow, and the reasons of --until-done */
	MOVE_UNCONFIRMED, MOVE_LAST_ACKS, MOVE_UNVERIFIED, MOVE_ABANDONED, MOVE_CUT_SHORT, MOVE_LEFT_OUT, MOVE_CAUSES
};

struct move_facts {
	struct move_totals totals;
	int		 run_status, target_status, source_status, refused_status, signal;
	uint64_t	 count;		/* --count; 0: none */
	uint64_t	 lost_acks, unverified_acks;	/* see audit.h */
	uint64_t	 redelivered, resent, rerouted;	/* duplicates: see struct link, move_target and rmq_counts */
	bool		 publishes, until_done;
	bool		 same_error;	/* the source has failed with the error of the target */
	bool		 retries_ended;	/* a stop has cut --retry-time short */
	bool		 grew, prefetch_full, drained;	/* why the move has stopped */
	bool		 left_out;	/* it may have passed over messages that no filter excluded */
	bool		 lost_at_end, closed;	/* the source's channel; closed: see ENDING_CLOSED */
	bool		 abandoned, copy_failed;	/* see SCAN_ABANDONED and struct scan */
};

struct move_verdict {
	int		 status;
	bool		 by_signal;	/* the process must end by SIGINT */
	bool		 reports[MOVE_CAUSES];
	bool		 worked;	/* it has examined a message */
	uint64_t	 in_doubt, resent;	/* resent: without the unconfirmed ones */
};

struct move_verdict move_verdict_decide(const struct move_facts *f);

#endif
