/* SPDX-License-Identifier: MIT */
/*
 * transit - writes ahead the exhausted dead letters that a scan has neither taken nor decided to give back
 *
 * They wait for a rate, a command or the target's confirm, and a kill would drop them (see wear.h).  Most are soon
 * acknowledged, so their file is reviewed once a second, and replaced if at least half of it is no longer needed.
 */
#ifndef SCAN_TRANSIT_H
#define SCAN_TRANSIT_H

#include "settle/rescue.h"
#include "settle/unsettled.h"

/* Set the first two members, and the others to zero.  Otherwise read-only outside transit.c. */
struct transit {
	struct rmq	*mq;
	const struct unsettled *unsettled;
	struct rescue	 file;
	uint64_t	 seen_tag;	/* of the newest delivery that was considered for the file */
	int64_t		 review_at;
};

/* Call in each loop iteration, after the messages that stay are written ahead.  After a failure it does nothing. */
void	transit_sync(struct transit *t);
/* Call when the deliveries are gone.  The file is deleted unless it `stays', as when their exact backup has failed. */
void	transit_end(struct transit *t, bool stays);

#endif
