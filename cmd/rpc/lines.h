/* SPDX-License-Identifier: MIT */
/*
 * lines - rpc-call -l: a request for each line, and the replies in the order of the input
 *
 * A confirmed request is never resent, because one that has vanished cannot be told from a long job.
 */
#ifndef RPC_LINES_H
#define RPC_LINES_H

#include "rpc/call.h"
#include "tool/opt.h"

extern const struct opt opt_lines[];	/* the options that need -l */

struct lines_options {
	int64_t		 window;
	int64_t		 idle_ms;	/* 0: no limit */
	int		 reply_queue_type;	/* an enum reply_queue_type */
	bool		 unordered;
	const char	*reject_file, *checkpoint;
};
extern struct lines_options lines_options;

/* Returns the exit status, or ends the program by a signal. */
int	lines_call(const struct rmq_config *config, const struct call *what, struct input *in);

#endif
