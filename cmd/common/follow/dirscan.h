/* SPDX-License-Identifier: MIT */
/*
 * dirscan - decides which listed file holds which known generation of the log, and which files are new
 *
 * Files are renamed, copied and truncated while they are examined, so the caller applies the result only if
 * dirscan_is_consistent() says so afterwards.
 */
#ifndef DIRSCAN_H
#define DIRSCAN_H

#include "follow/generation.h"
#include "follow/listing.h"

enum {
	MAX_BANNER_BYTES = 4096,	/* log files up to this length may be equal by coincidence */
	RECENT_FILES = 16		/* the newest files stay open; older ones only if needed */
};

/* A listed file that is being examined. */
struct candidate {
	const struct listing_entry *entry;
	struct logfile	 file;		/* the caller may take ownership of this open file */
	int		 error;		/* errno if the file is unreadable; ENOTSUP: unsupported compression */
	struct fingerprint fingerprint;	/* only the sample of the first bytes is filled in */
	struct generation *generation;	/* the known log generation in this file, or NULL */
	uint64_t	 sent;		/* for a new file, the leading bytes to skip as already sent */
	bool		 shredded;	/* the file was overwritten with random bytes, as by shred(1) */
	bool		 is_new;	/* the file holds log content that we have not seen before */
};

struct dirscan {
	const struct listing *listing;
	struct candidate *candidates;	/* in the order of the listing */
	size_t		 count;
	struct candidate **by_inode, **by_path;	/* the candidates, sorted for bsearch() */
	/* The file that the log is being written to, or NULL.  If no name tells, dirscan_match() picks the newest. */
	struct candidate *live;
	const char	*failed_path;	/* if dirscan_open() has failed at a file, its path */
};

/*
 * Opens the listed files.  On failure, returns false and sets errno, to EAGAIN if the listing is out of date.  Call
 * dirscan_close() in either case.
 */
bool	dirscan_open(struct dirscan *scan, const struct listing *listing);
void	dirscan_match(struct dirscan *scan, struct generations *generations);
/*
 * Whether log content that is in no file may be in an archive that is still being written, so that the caller must scan
 * again.  `deferred_at' is the rmq_now() time at which it first had to, or 0.
 */
bool	dirscan_awaits_archive(const struct dirscan *scan, const struct generations *generations, int64_t deferred_at);
bool	dirscan_is_consistent(struct dirscan *scan, const struct listing *after);
void	dirscan_assign(const struct dirscan *scan, struct candidate *candidate, struct generation *generation);
/* Returns the file that was matched with this log generation, or NULL. */
struct candidate *dirscan_find(const struct dirscan *scan, const struct generation *generation);
void	dirscan_close(struct dirscan *scan);

#endif
