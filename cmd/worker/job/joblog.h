/* SPDX-License-Identifier: MIT */
/*
 * joblog - a line for each attempt that has ended
 *
 * Either as GNU parallel writes it, with its header if the file is empty:
 * https://www.gnu.org/software/parallel/parallel.html#--joblog-logfile
 * Or as a JSON object.
 *
 * Each line is appended by one write(2), so several processes may share a
 * file, and it may be truncated or renamed at any time.  Nothing here waits.
 * A line that cannot be written is missing: that is told once, and once more
 * when lines are written again.
 */
#ifndef JOBLOG_H
#define JOBLOG_H

#include <rmq.h>

#include "tool/named.h"
#include "worker/job/argument.h"
#include "worker/job/result.h"

struct joblog {
	struct named_file file;
	struct rmq_buffer pending;	/* lines that await the name's next file; each ends with a NUL */
	bool		 detached;	/* the name cannot be opened again; warned of */
	const char	*path;
	bool		 json, terminal;
	char		*const *argv;	/* the command, ends with NULL */
	uint64_t	 missing;	/* lines, since one was written */
	bool		 torn;		/* the last line in the file has no end */
};

struct job_record {
	uint64_t	 seq;
	char		*message_id, *routing_key;	/* NULL: none */
	struct rmq_buffer batch;	/* the ids, or else routing keys, of all messages; each ends with a NUL */
	const struct argument *argument;	/* borrowed; NULL: none */
	const char	*queue;
	unsigned	 attempt;
	int64_t		 started;	/* ms since 1970 */
	int64_t		 ms;		/* it took */
	uint64_t	 sent;		/* bytes of standard input */
	int64_t		 received;	/* bytes of standard output, -1: not known */
	struct result	 result;
	const char	*outcome;
};

bool	joblog_open(struct joblog *, const char *path, bool json, char *const *argv);	/* false: see errno */
void	joblog_write(struct joblog *, const struct job_record *);
void	joblog_flush(struct joblog *log, bool may_wait);	/* the pending lines; at every turn */
int64_t	joblog_deadline(const struct joblog *log);		/* -1: none */
void	joblog_close(struct joblog *);

#endif
