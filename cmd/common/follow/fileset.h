/* SPDX-License-Identifier: MIT */
/*
 * fileset - finds the files that make up a rotated log
 *
 * They are the named file and the files beside it with rotated names, or the matches of a glob if no file has that
 * name. For a symbolic link they are the files beside its target, and the files that it pointed to before.
 */
#ifndef FILESET_H
#define FILESET_H

#include "follow/listing.h"

struct fileset {
	const char	*path;		/* the log's name or glob, as the user gave it */
	/* If `path' is a symlink, its present and former targets: absolute, or relative to the link's directory. */
	char		**targets;
	size_t		 target_count;
	/* A file that is left out.  Once it has changed it counts again, because a log may have reused its inode. */
	struct file_info excluded;
};

/*
 * Lists the log's regular files, except rotated ones that were last modified at or before horizon_ns.  On failure,
 * returns false and sets errno: ENOENT if none of the directories exists, EAGAIN if files were renamed meanwhile.  The
 * caller frees the listing in either case.
 */
bool	fileset_list(const struct fileset *set, struct listing *listing, int64_t horizon_ns);
bool	fileset_contains(const struct fileset *set, const char *path);
void	fileset_add_target(struct fileset *set, const char *target);	/* exits if memory runs out */
/*
 * Records the symbolic link's present target, and forgets former targets that have no files left in the listing.
 * Returns whether the set has changed.
 */
bool	fileset_update(struct fileset *set, const struct listing *listing);
void	fileset_free(struct fileset *set);

#endif
