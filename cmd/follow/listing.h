/* SPDX-License-Identifier: MIT */
/*
 * listing - the files of a log at one moment, and what their names say about them
 *
 * Files are ordered by modification time.  Some rotators give an archive the time of its compression, so archives are
 * also ordered by the dates in their names, if the year comes first, and app.log.2.gz goes before an uncompressed
 * app.log.1.  Archives without such names go in the order of their compression.
 */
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

struct listing_entry {
	char		*path;
	enum listing_kind kind;
	bool		 archive;	/* the name has a compressor's extension */
	uint64_t	 number;	/* the digits in a rotated name */
	bool		 dated;		/* they are a date, not a counter */
	size_t		 former_target;	/* from 1: it is listed only for that former target of the link */
	size_t		 order;		/* in which it was added */
	struct file_info info;
};

struct listing_directory {
	char		*path;
	struct file_info info;		/* zeroed if it does not exist */
};

struct listing {
	char		 target[PATH_MAX];	/* the live file's path, after links; it may not exist */
	bool		 is_glob;
	struct listing_entry *entries;
	size_t		 count, capacity;
	struct listing_directory *directories;	/* that were read */
	size_t		 directory_count;
	int64_t		 read_ns;
};

const char *listing_basename(const char *path);
size_t	listing_uncompressed_length(const char *name);	/* without a compressor's extension */
/* Gives NAME for NAME.tmp, NAME.gz.part and the like.  false: the path has no temporary extension. */
bool	listing_strip_temporary(const char *path, char stripped[static PATH_MAX]);
/* What the name says of a sibling of the log `base`: .kind, .archive, .number and .dated. */
struct listing_entry listing_classify(const char *base, const char *name);
/* The same for a name that is known to be a generation of the log. */
struct listing_entry listing_classify_member(const char *name);
bool	listing_differs_in_date(const char *dated_name, const char *name);	/* and in nothing else */
bool	listing_differs_in_digits(const char *a, const char *b);	/* or in a compressor's extension, at most */
bool	listing_is_multilog(const char *base);	/* the name that multilog, svlogd and s6-log write to */
/* The path of the file from which a compressor or a logger's processor makes `output`.  false: it is no such name. */
bool	listing_input_of(const struct listing_entry *output, char path[static PATH_MAX]);
/* Negative if the name of `a` is that of an earlier rotation than the name of `b`, positive if of a later one. */
int	listing_compare_names(const struct listing_entry *a, const struct listing_entry *b);

/* These copy the path.  false: no memory. */
bool	listing_add(struct listing *listing, struct listing_entry entry, const char *path);
bool	listing_add_directory(struct listing *listing, const char *path);
void	listing_remove_duplicates(struct listing *listing);	/* a file keeps its first name; the order is lost */
void	listing_sort(struct listing *listing);
bool	listing_same_files(const struct listing *a, const struct listing *b);
/* The same files, and no rotated one has changed. */
bool	listing_unchanged(const struct listing *a, const struct listing *b);
/* True if stat(2) alone shows that a new listing would be unchanged. */
bool	listing_is_current(const struct listing *listing);
void	listing_free(struct listing *listing);

#endif
