/* SPDX-License-Identifier: MIT */
/* bookmark - the file of --checkpoint, and the proof that a stream is still the same */
#ifndef CONSUME_BOOKMARK_H
#define CONSUME_BOOKMARK_H

#include "consume/consume.h"
#include "output/output.h"

/* Exits with 64, 73 or 78 if the file cannot be used. */
void	bookmark_open(const char *name, const struct consume *what, const struct rmq_config *config);
void	bookmark_start(struct rmq *mq);			/* after rmq_consume() */
bool	bookmark_resumes(void);				/* at a saved offset, whatever --offset says */
bool	bookmark_lacks_position(void);			/* there is a checkpoint, and it has no offset yet */
void	bookmark_set_position(uint64_t offset);		/* saves where the first run began */
void	bookmark_lost(struct rmq *mq, const char *stream);	/* on RMQ_LOST, if that is the only source */
void	bookmark_stopped(void);				/* on RMQ_STOPPED */
bool	bookmark_passed(struct rmq *mq, uint64_t offset, struct rmq_bytes body);	/* true: skip this delivery */
uint64_t bookmark_cookie(uint64_t offset);		/* of a delivery's record in the output */
void	bookmark_left_out(struct output *out, uint64_t offset);	/* a skipped delivery */
int64_t	bookmark_time(uint64_t cookie);			/* when to save it; -1: never */
void	bookmark_save(uint64_t cookie);
int64_t	bookmark_deadline(int64_t quiet_since);		/* for bookmark_look_further(); -1: no proof is awaited */
void	bookmark_look_further(struct rmq *mq);
bool	bookmark_counted(struct rmq *mq, const struct rmq_event *e, bool stopping);	/* false: not its count */
bool	bookmark_good(void);				/* false: the run must stop */
int	bookmark_report(bool connected);		/* prints any error, and returns the exit status */

#endif
