/* SPDX-License-Identifier: MIT */
/* steps - the state of the driver's scan, and the steps that run.c takes in each turn; private to driver/ */
#ifndef DRIVER_STEPS_H
#define DRIVER_STEPS_H

#include "driver/driver.h"
#include "scan/browse.h"
#include "scan/copy_test.h"
#include "scan/safeguard.h"

struct driver_scan {
	struct browse	*browse;
	struct copy_test *copy_test;	/* freed by driver_finish() */
	struct safeguard *safeguard;	/* likewise */
	bool		 resume_due;	/* a page ended while the scan was suspended, and its RMQ_STOPPED is put off */
	bool		 requeuing;	/* driver_requeue() has begun its work */
	bool		 making_room;	/* it consumes again, because a full queue counts only its ready messages */
	struct driver_rest {		/* what each scanned queue had left at its last count */
		uint64_t ready;		/* messages beyond the scan's end */
		bool	 shared;	/* other consumers may hold messages */
	} rest[];
};

/* scan.c */
bool	driver_scan_event(struct driver *d, const struct rmq_event *e);	/* true if it was meant only for the scan */
void	driver_end_page(struct driver *d);	/* handles a RMQ_STOPPED that was put off */
const char *driver_page(struct driver *d, struct sink_load load);	/* returns why the run must stop, or NULL */

/* stop.c */
void	driver_check_limits(struct driver *d);
void	driver_check_signals(struct driver *d);
int64_t	driver_deadline(const struct driver *d);	/* when driver_check_limits() is next due; -1: never */

/* requeue.c */
[[nodiscard]] bool driver_requeue(struct driver *d);	/* true once that is done, and the session may be closed */

#endif
