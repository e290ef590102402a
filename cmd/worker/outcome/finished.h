/* SPDX-License-Identifier: MIT */
/*
 * finished - messages that are done, though the broker had taken them back
 *
 * It delivers them again, and they are acknowledged then instead of being done
 * once more.  They are known by their id and by what they say; a message
 * without an id is not remembered, for another one may say the same, unless it is
 * a request, which is also known by its reply-to and correlation-id.  Each is
 * forgotten when it has come, or when as many others have been added as there are places.
 */
#ifndef FINISHED_H
#define FINISHED_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "worker/job/tasks.h"

struct finished {
	struct finished_place {
		uint64_t	 content;	/* 0: nothing is here */
		bool		 succeeded;	/* its command; else a copy of it is where failed messages go */
		const struct worker_queue *queue;
		char		 id[TASK_LABEL];
	} *memory;			/* NULL: nothing was added yet */
	size_t	 places;
	size_t	 next;
	size_t	 count;
};

void	finished_add(struct finished *, const struct task *, bool succeeded);	/* unless its content is 0 */
bool	finished_take(struct finished *, const struct task *, bool *succeeded);	/* it was there, and is there no more */

#endif
