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

enum { MAX_BANNER_BYTES = 4096 };	/* up to this length, equal content may be a coincidence */

struct candidate {
	const struct listing_entry *entry;
	struct logfile	 file;		/* the caller may take it over */
	int		 error;		/* errno if it cannot be read; ENOTSUP for its format */
	struct fingerprint fingerprint;	/* the head only */
	struct segment	*segment;	/* that it holds, or NULL */
	uint64_t	 sent;		/* of a new one: this much was sent from the file that it replaced */
	bool		 is_new;	/* it holds a segment that is not known yet */
};

struct scan {
	const struct listing *listing;
	struct candidate *candidates;	/* in the order of the listing */
	size_t		 count;
	struct candidate *live;		/* or NULL; if no name tells, scan_match() takes the newest generation */
};

/* false: errno tells why, EAGAIN if the listing is out of date.  To be closed in either case. */
bool	scan_open(struct scan *scan, const struct listing *listing);
void	scan_match(struct scan *scan, struct segments *segments);
bool	scan_is_consistent(struct scan *scan, const struct listing *after);
struct candidate *scan_find(const struct scan *scan, const struct segment *segment);	/* or NULL */
void	scan_close(struct scan *scan);

#endif
