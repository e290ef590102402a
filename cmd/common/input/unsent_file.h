/* SPDX-License-Identifier: MIT */
/*
 * unsent_file - the backup that takes a pipe's undelivered records if the user has named no reject file
 *
 * The first record creates the file, which has the format of the input.  After a failed write it keeps the whole
 * records before that one, and takes no more.
 */
#ifndef INPUT_UNSENT_FILE_H
#define INPUT_UNSENT_FILE_H

#include <rmq.h>

#include "tool/backup.h"

/* All zero is one that is not used.  Other files only read this. */
struct unsent_file {
	const char	*subject;	/* for the file's name */
	struct backup	 backup;
	int		 fd;		/* while the backup exists */
	uint64_t	 size;		/* of the whole records */
	char		 problem[128];	/* why a record is missing, or "" */
	bool		 is_cut;	/* a part of a record may be missing too */
};

void	unsent_file_use(struct unsent_file *f, const char *subject);	/* which must stay valid */
/* Writes a record and what must follow it.  With `drops_bom', a reader ignores a byte order mark at the start. */
void	unsent_file_add(struct unsent_file *f, struct rmq_bytes record, struct rmq_bytes ending, bool drops_bom);
void	unsent_file_finish(struct unsent_file *f);	/* syncs and closes the file, or removes it if it is empty */

#endif
