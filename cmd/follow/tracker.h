/* SPDX-License-Identifier: MIT */
/*
 * tracker - keeps the list of a log's segments in step with its files
 *
 * A rotated file that holds no known segment has not been sent.  To keep the list short, the oldest segments are
 * dropped once they are sent, and files that were not modified after them are ignored.
 */
#ifndef TRACKER_H
#define TRACKER_H

#include "follow/dirwatch.h"
#include "follow/fileset.h"
#include "follow/segment.h"

struct tracker {
	struct fileset	 set;
	struct segments	 segments;
	int64_t		 horizon_ns;	/* siblings that were not modified after this are ignored */
	int64_t		 dropped_ns;	/* until the next scan: a horizon that lay in the future */
	int64_t		 history_ns;	/* for the first scan: files rotated before this are not to be sent */
	int64_t		 live_birth_ns;	/* of the newest segment's file; 0: unknown */
	int64_t		 deferred_at;	/* see rewrite_detect() and shred_in_progress() */
	size_t		 max_held;	/* files that are held open until they are sent; the caller sets it */
	bool		 stale;		/* a scan is needed before anything is read */
	bool		 changed;	/* since the checkpoint was saved */

	struct listing	 listing;	/* of the last scan */
	struct dirwatch	 watch;		/* the caller may set .fd; it is closed here */
	bool		 watching;	/* it reports changes in every existing directory of the listing */
	bool		 watched;	/* and has done so since the last scan that was applied */
	int64_t		 reported_ns;	/* mtime of the newest unreadable sibling that was reported */
	uint64_t	 shredded_inode;	/* of the last file that was reported as shredded */
	bool		 live_unreadable;
	char		 directory[PATH_MAX];	/* of the last file listed; emptied when reported missing */
	int64_t		 missing_since;	/* rmq_now() when that directory was first missed, or 0 */
};

void	tracker_init(struct tracker *t, const char *path);
/* Looks at the open files and at the log's name; sets .stale if there was a rotation. */
void	tracker_check(struct tracker *t);
void	tracker_read_events(struct tracker *t);
/* Reads the directories, and reports lines that are lost.  Leaves .stale set if it is to be repeated.  false: errno. */
bool	tracker_scan(struct tracker *t, const struct segment *current);
/* Closes and forgets what is no longer needed; `current` stays in the list. */
void	tracker_prune(struct tracker *t, const struct segment *current);
void	tracker_free(struct tracker *t);

#endif
