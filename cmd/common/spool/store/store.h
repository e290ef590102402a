/* SPDX-License-Identifier: MIT */
/*
 * store - a folder for messages that no broker took yet
 *
 *	new/	wait, one file each, in the order of their names
 *	failed/	a broker refused them; why is in ID.why beside each
 *	bad/	are not whole, or not ours
 *
 * A file has a name of its own from the moment on when it is complete and on the disk: see entry.h.
 */
#ifndef STORE_H
#define STORE_H

#include <limits.h>

#define STORE_NEW "new"
#define STORE_FAILED "failed"
#define STORE_BAD "bad"

/* Makes what is missing, the folder itself only if `make` says so.  false: errno tells why. */
bool	store_open(const char *dir, bool make);
/* The path of one of its files.  false: it is too long, which errno says. */
bool	store_path(char path[static PATH_MAX], const char *dir, const char *shelf, const char *name);
bool	store_is_entry(const char *name);	/* and not a reason or a draft */
bool	store_is_draft(const char *name);	/* which somebody is writing, or was when he was killed */
bool	store_waits(const char *dir);		/* is there a message in new/? */
/* One more in new/: whole and synced, or not at all.  false: errno tells why. */
bool	store_put(const char *dir, const char *text);

#endif
