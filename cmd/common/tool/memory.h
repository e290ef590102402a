/* SPDX-License-Identifier: MIT */
/* memory - the memory limit, each large buffer's share of it, and the warning when messages come near it */
#ifndef TOOL_MEMORY_H
#define TOOL_MEMORY_H

#include <stddef.h>

enum memory_use {
	MEMORY_READ_AHEAD,	/* deliveries that a session reads for a caller that takes none */
	MEMORY_PAGE,		/* the deliveries of one subscription of a scan */
	MEMORY_BACKLOG,		/* deliveries that wait for a move's target */
	MEMORY_UNDECIDED,	/* deliveries that a move's filters may test again */
	MEMORY_REPLIES,		/* replies of rpc-call -l that are not written yet */
	MEMORY_WINDOW,		/* a session's unconfirmed messages */
	MEMORY_REJECTS,		/* records that a reject file may need */
	MEMORY_LEDGER		/* a sender's entries for the records after an unsettled one */
};

extern const char *memory_remedy;	/* the end of the warning, which names options of the program */

size_t	memory_share(enum memory_use use);	/* in bytes */
/* Whether so many bytes use up the share.  A small amount never does, so a short run need not read the limit. */
bool	memory_is_full(enum memory_use use, size_t bytes);
/* Counts the bytes of message bodies that are held, and warns once when they pass half of the limit. */
void	memory_account(size_t freed, size_t allocated);

#endif
