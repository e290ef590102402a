/* SPDX-License-Identifier: MIT */
/*
 * fileset - which files make up a log
 *
 * They are the named file and its siblings with rotated names, or the matches of a glob if no file has that name.
 * For a symbolic link they are the siblings of its target, and the files that it pointed to before.
 */
#ifndef FILESET_H
#define FILESET_H

#include "follow/listing.h"

struct fileset {
	const char	*path;		/* as the user gave it */
	char		**targets;	/* of the link, now and before; absolute, or relative to its directory */
	size_t		 target_count;
};

/*
 * Lists regular files, leaving out those that were not modified after horizon_ns.  false: errno tells why, ENOENT if
 * none of the directories exists, EAGAIN if files were renamed meanwhile.  To be freed in either case.
 */
bool	fileset_list(const struct fileset *set, struct listing *listing, int64_t horizon_ns);
bool	fileset_contains(const struct fileset *set, const char *path);
void	fileset_add_target(struct fileset *set, const char *target);	/* exits 71 if there is no memory */
/* Remembers the link's present target, and forgets those that add nothing to the listing.  true: that is a change. */
bool	fileset_update(struct fileset *set, const struct listing *listing);
void	fileset_free(struct fileset *set);

#endif
