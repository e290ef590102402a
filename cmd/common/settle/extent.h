/* SPDX-License-Identifier: MIT */
/* extent - what a scan is to read, and how far it has come; the terms that scan/ shares with the driver's callers */
#ifndef SETTLE_EXTENT_H
#define SETTLE_EXTENT_H

#include <stddef.h>
#include <stdint.h>

enum { SCAN_DEFAULT_LIMIT = UINT16_MAX, SCAN_MAX_LIMIT = INT32_MAX };

struct scan_config {
	const char *const *queues;	/* queue names, indexed by the consumer's number */
	size_t		 nqueues;	/* 0 for a run that takes its messages without a scan */
	uint64_t	 limit;		/* the most unacknowledged deliveries for each queue */
	uint16_t	 prefetch;	/* the most deliveries per subscription, and being processed; at most `limit' */
	bool		 fixed;		/* every subscription gets the whole prefetch, instead of growing from 1 */
	bool		 requeues;	/* the run gives messages back on purpose */
	bool		 peeks;		/* it only looks at messages, and takes none; see scan/cutoff.h */
	/* Messages are selected by a filter, so the scan stops at later arrivals even if it has skipped nothing. */
	bool		 filters;
	bool		 follows;	/* the scan goes on with later arrivals, and never counts the queues itself */
	int64_t		 timeout;	/* ms that the user has given to --timeout, if positive; see copy_test_new() */
};

struct scan_progress {
	int64_t		 length;	/* messages in the queue when the scan began; -1: unknown */
	uint64_t	 deliveries;	/* on this connection */
	uint64_t	 surplus;	/* deliveries that came after the scan's end or limit, and are not examined */
	bool		 complete;	/* the scan has reached its end */
	bool		 gave_up;	/* the scan ended although messages from before its start may be left */
	bool		 exhausted;	/* no further delivery is expected, so the queue can be counted at once */
};

#endif
