/* SPDX-License-Identifier: MIT */
/*
 * finished - messages that are done, though the broker had taken them back
 *
 * It delivers them again, and they are acknowledged then instead of being done
 * once more.  They are known by their id and by what they say; a message
 * without an id is not remembered, for another one may say the same, unless it is
 * a request, which is also known by its reply-to and correlation-id.  Each is
 * forgotten when it has come, or when as many others have been added as there are places.
 *
 * A job that forwards and has no id is known by its content alone, or one that always outlasts the consumer timeout
 * would be forwarded without end.  That holds only for what this timeout took back, as those messages are sure to be
 * delivered again.  After a lost connection, an equal job could come in the place of one whose ack did arrive.
 *
 * Another worker may get that redelivery, and a later equal job must then not be taken for it.  Such a job is therefore
 * forgotten when an equal one is delivered for the first time, or when the peers that have had it since could each have
 * held it until their own timeout.  No record may lengthen another, as it can be that of an earlier, equal job.
 */
#ifndef FINISHED_H
#define FINISHED_H

#include <stddef.h>
#include <stdint.h>

#include "worker/schedule/schedule.h"

struct finished {
	struct finished_place {
		uint64_t	 content;	/* 0: nothing is here */
		bool		 succeeded;	/* its command; else a copy of it is where failed messages go */
		bool		 anonymous;	/* a job that forwards, and has no id */
		int64_t		 ended_at;	/* an anonymous job's record expires by this and the next two */
		int64_t		 timeout_ms, count;	/* see struct task_delivery */
		const struct worker_queue *queue;
		char		 id[TASK_LABEL];
	} *memory;			/* NULL: nothing was added yet */
	size_t	 places;
	size_t	 next;
	size_t	 count;
};

/* Does nothing if the task's content is 0. */
void	finished_add(struct finished *f, const struct task *t, bool succeeded, int64_t now);
bool	finished_take(struct finished *, const struct task *, bool *succeeded);	/* it was there, and is there no more */

/* Returns the value for t->content, which a redelivery repeats; 0 if the message must not be recognised. */
uint64_t finished_content(const struct task *t, const struct rmq_delivery *d, const struct rmq_properties *p,
	    bool is_request);
/* Forgets the forwarding jobs without an id, running or finished.  Call it at each loss but a consumer timeout. */
void	finished_forget_anonymous(struct finished *f, struct schedule *s);
/* Call at a consumer timeout instead, while the tasks still have their tags. */
void	finished_note_timeout(struct schedule *s, int64_t now);
/* Call for a message that is not redelivered.  Forgets the equal jobs without an id that a timeout has taken back. */
void	finished_forget_equal(struct finished *f, struct schedule *s, const struct task *t);

#endif
