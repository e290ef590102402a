/* SPDX-License-Identifier: MIT */
/*
 * unanswered - tells a resident handler that cannot answer from a message that crashes it
 *
 * Behind a wrapper that closes descriptor 3, a handler does each job and fails to say so.  Until some handler has
 * answered, a failure is therefore suspended for as long as another message may decide the question.  If that one is
 * answered, or none comes, the failure counts.  If it fails too, the worker stops and requeues both.
 */
#ifndef UNANSWERED_H
#define UNANSWERED_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct outcomes;
struct task;

struct unanswered_message {
	uint64_t	 name, body;	/* hashes */
	bool		 has_id;
};

struct unanswered {
	size_t		 handlers;	/* 0: commands are not resident */
	bool		 disproved;	/* a handler has answered */
	bool		 proved;	/* the worker is stopping because none has */
	size_t		 count;		/* of different messages without an answer */
	struct unanswered_message first, last;
};

/*
 * For an attempt that failed without an answer, and again when its task has rested with .suspended set.  Returns
 * false if the failure counts now; otherwise the task rests or is requeued.
 */
bool	unanswered_suspend(struct outcomes *o, struct task *t);

#endif
