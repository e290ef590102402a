/* SPDX-License-Identifier: MIT */
/*
 * scan - decides which file of a listing holds which segment, and which files are new
 *
 * Files are renamed, copied and truncated while they are examined, so the caller applies the result only if
 * scan_is_consistent() says so afterwards.
 */
#ifndef SCAN_H
#define SCAN_H

#include "follow/listing.h"
#include "follow/segment.h"

enum {
	MAX_BANNER_BYTES = 4096,	/* up to this length, equal content may be a coincidence */
	RECENT_FILES = 16		/* older ones are parked unless there is a reason to hold them open */
};

struct candidate {
	const struct listing_entry *entry;
	struct logfile	 file;		/* the caller may take it over */
	int		 error;		/* errno if it cannot be read; ENOTSUP for its format */
	struct fingerprint fingerprint;	/* the head only */
	struct segment	*segment;	/* that it holds, or NULL */
	uint64_t	 sent;		/* of a new one: this much is not to be sent */
	bool		 shredded;	/* see shred_exclude() */
	bool		 is_new;	/* it holds a segment that is not known yet */
};

struct scan {
	const struct listing *listing;
	struct candidate *candidates;	/* in the order of the listing */
	size_t		 count;
	struct candidate **by_inode, **by_path;	/* sorted indexes */
	struct candidate *live;		/* or NULL; if no name tells, scan_match() takes the newest generation */
};

/* false: errno tells why, EAGAIN if the listing is out of date.  To be closed in either case. */
bool	scan_open(struct scan *scan, const struct listing *listing);
void	scan_match(struct scan *scan, struct segments *segments);
/* True if a missing segment may be in an archive that is being completed.  deferred_at is as for rewrite_detect(). */
bool	scan_awaits_archive(const struct scan *scan, const struct segments *segments, int64_t deferred_at);
bool	scan_is_consistent(struct scan *scan, const struct listing *after);
void	scan_assign(const struct scan *scan, struct candidate *candidate, struct segment *segment);
struct candidate *scan_find(const struct scan *scan, const struct segment *segment);	/* or NULL */
void	scan_close(struct scan *scan);

#endif
