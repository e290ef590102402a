/* SPDX-License-Identifier: MIT */
/*
 * stdout_files - keeps the standard output of commands in temporary files, for --collect, --reply and --forward
 *
 * An output is a file and not a pipe, because programs seek in /dev/stdout, and some lose what a full pipe has not
 * taken when they exit.  This module watches each file until it is complete: it limits its size, notices a full folder,
 * and waits for the processes that still have it open when the command has exited.
 */
#ifndef WORKER_STDOUT_FILES_H
#define WORKER_STDOUT_FILES_H

#include <sys/queue.h>
#include <sys/types.h>

#include "worker/output/reopening.h"

enum stdout_use { STDOUT_FOR_COLLECT, STDOUT_FOR_REPLY, STDOUT_FOR_FORWARD };

struct stdout_file;	/* the file of one job */

struct stdout_files {
	TAILQ_HEAD(, stdout_file) incomplete;
	int64_t		 max_size;	/* of an output that is published */
	int64_t		 size_check_at;	/* when some file may have exceeded its limit; -1: none has a limit */
	bool		 groups_outlast;	/* a job's process group was awaited in vain, so no further one is */
	struct reopening reopening;
};

void	stdout_files_init(struct stdout_files *files, int64_t max_size);
void	stdout_files_close(struct stdout_files *files);
/* Returns a new file, and in `writer' the command's descriptor, which the caller closes.  NULL: see errno. */
struct stdout_file *stdout_files_add(struct stdout_files *files, enum stdout_use use, void *owner, int *writer);
/* Returns the owner of a running command whose output has become too large to publish, once for each; or NULL. */
void	*stdout_files_next_oversized(struct stdout_files *files, int64_t now);
/* Returns the owner of a file whose last writer has closed it, or whose wait is given up, once for each; or NULL. */
void	*stdout_files_next_ready(struct stdout_files *files, int64_t now);
void	stdout_files_stop(struct stdout_files *files, int64_t grace_left_ms, int64_t now);	/* see writers_stop() */
int64_t	stdout_files_deadline(const struct stdout_files *files);	/* -1: none */

/*
 * Call when the command has exited by itself.  Returns true if the output is not complete before
 * stdout_files_next_ready() returns its owner.  A failed job's output is not forwarded, so it is not awaited either.
 *
 * Without file leases, the writers cannot be seen.  An empty output that is to be forwarded then awaits the command's
 * process `group' for a second, which tells a filter that printed nothing from a job whose `tee' is about to write.
 */
bool	stdout_files_await_writers(struct stdout_file *file, bool succeeded, pid_t group, int64_t now);
bool	stdout_files_shows_writers(const struct stdout_file *file);	/* it has file leases */
/* If the wait was given up, the output is what was there at the exit.  The second returns the bytes beyond that. */
bool	stdout_files_gave_up(const struct stdout_file *file);
int64_t	stdout_files_dropped(const struct stdout_file *file);
/* Call when the output is complete.  Returns an errno value if the file could take no more at some time, or 0. */
int	stdout_files_complete(struct stdout_file *file);
int64_t	stdout_files_size(const struct stdout_file *file);	/* also once it is closed; -1: unknown */
/* Reads like pread(). */
ssize_t	stdout_files_read(const struct stdout_file *file, void *data, size_t size, int64_t offset);
bool	stdout_files_is_open(const struct stdout_file *file);
void	stdout_files_close_file(struct stdout_file *file);	/* may be repeated */
void	stdout_files_remove(struct stdout_file *file);	/* accepts NULL */

#endif
