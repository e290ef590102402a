/* SPDX-License-Identifier: MIT */
/* shelf - the files of a spool, for who sends them later and who looks after them; see spool/store/store.h */
#ifndef SHELF_H
#define SHELF_H

#include <stddef.h>
#include <stdint.h>

#include <rmq.h>

#include "spool/store/store.h"

struct shelf {
	char	**names;	/* oldest first */
	size_t	 count;
};

/* Warns and returns false for a directory of other files.  Exits with 66 if the spool cannot be opened. */
bool	shelf_open(const char *dir);
void	shelf_list(struct shelf *, const char *dir, const char *which);		/* exits likewise */
/* Lists new/ without a gap in any sender's messages.  The newest may be left for the next call. */
void	shelf_list_in_order(struct shelf *s, const char *dir);
void	shelf_free(struct shelf *);
int64_t	shelf_age(const char *dir, const char *which, const char *name);	/* seconds; 0: it is gone */
/* Puts the whole file in the place of what the buffer had.  false: errno tells why. */
bool	shelf_read(const char *dir, const char *name, struct rmq_buffer *);
/* From new/ to another one, with the reason beside it; says so.  false: errno tells why. */
bool	shelf_set_aside(const char *dir, const char *name, const char *which, const char *why);
/* What is written beside a message; "": nothing.  Good until the next call. */
const char *shelf_reason(const char *dir, const char *which, const char *name);
void	shelf_forget_reason(const char *dir, const char *which, const char *name);
bool	shelf_move(const char *dir, const char *from, const char *to, const char *name);
bool	shelf_remove(const char *dir, const char *which, const char *name);	/* its reason too */
/* What has a name now keeps it, and what has none stays gone, whatever happens to the machine. */
void	shelf_sync(const char *dir, const char *which);

#endif
