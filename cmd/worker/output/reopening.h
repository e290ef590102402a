/* SPDX-License-Identifier: MIT */
/*
 * reopening - gives one hint, on a terminal, if a job opens its captured output again
 *
 * `>/dev/stdout' erases a file, while it leaves a pipe alone.  It is harmless as a job's only write, and that looks the
 * same from here.  Without inotify there is no hint.
 */
#ifndef WORKER_REOPENING_H
#define WORKER_REOPENING_H

#include "worker/output/temp_file.h"

struct reopening {
	int	 fd;	/* the inotify descriptor; -1: there is none yet, or any more */
	bool	 wanted;
};

void	reopening_init(struct reopening *reopening);
void	reopening_close(struct reopening *reopening);
/* Returns a watch descriptor, or -1.  The watch ends with reopening_check(), or when the file is gone. */
int	reopening_watch(struct reopening *reopening, const struct temp_file *file);
/* Call when a job has ended, before the worker itself opens the file again.  Gives the hint if it is due. */
void	reopening_check(struct reopening *reopening, int watch);

#endif
