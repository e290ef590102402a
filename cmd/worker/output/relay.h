/* SPDX-License-Identifier: MIT */
/*
 * relay - passes on the rest of what resident handlers have written to standard output, once they have exited
 *
 * This applies to PRINT_HANDLERS.  A handler's `tee' or `sort' may still be about to write, so its pipe is read for as
 * long as writers.h allows.  What has been read waits for the reader without a limit, like any write to a pipe.
 */
#ifndef WORKER_RELAY_H
#define WORKER_RELAY_H

#include "worker/output/printer.h"
#include "worker/output/writers.h"

struct relay {
	struct printer	*printer;
	struct writers	 writers;
	bool		 blocked;	/* the output was full at the last call */
};

void	relay_begin(struct relay *relay, struct printer *printer, int64_t now);
/* Returns true until all is written, or the reader has exited.  Poll the printer between the calls. */
bool	relay_continues(struct relay *relay, int64_t now);
int64_t	relay_deadline(const struct relay *relay);	/* -1: none */
void	relay_end(struct relay *relay);			/* warns if it ends early, and output is dropped */

#endif
