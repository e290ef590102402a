/* SPDX-License-Identifier: MIT */
/* listing - a log and its siblings, as their directory shows them at one moment */
#ifndef LISTING_H
#define LISTING_H

#include <limits.h>

#include "follow/logfile.h"

/* In the order in which they are listed. */
enum listing_kind {
	LISTING_ROTATED,	/* app.log.1, app.log-20260131.gz, app-2026-01-31.log; the oldest first */
	LISTING_LIVE,		/* app.log itself */
	LISTING_SIMILAR,	/* app.log.old, app-2.log: read only if it proves to be a file that was followed */
	LISTING_UNRELATED	/* not listed */
};

enum listing_format { LISTING_PLAIN, LISTING_GZIP, LISTING_UNSUPPORTED };

struct listing_entry {
	char		*path;
	enum listing_kind kind;
	enum listing_format format;
	uint64_t	 number;	/* the digits in a rotated name */
	bool		 dated;		/* they are a date, not a counter */
	struct file_info info;
};

struct listing {
	char		 directory[PATH_MAX];
	struct listing_entry *entries;
	size_t		 count;
};

/* What the name says of a sibling of the log `base`: .kind, .format, .number and .dated. */
struct listing_entry listing_classify(const char *base, const char *name);
/* Negative if the name of `a` is that of an earlier rotation than the name of `b`, positive if of a later one. */
int	listing_compare_names(const struct listing_entry *a, const struct listing_entry *b);
/*
 * Lists regular files, leaving out siblings that were not modified after horizon_ns.
 * false: errno tells why, EAGAIN if files were renamed meanwhile.  To be freed in either case.
 */
bool	listing_read(struct listing *listing, const char *path, int64_t horizon_ns);
bool	listing_same_files(const struct listing *a, const struct listing *b);
bool	listing_unchanged(const struct listing *a, const struct listing *b);	/* no rotated file has changed either */
void	listing_free(struct listing *listing);

#endif
