/* SPDX-License-Identifier: MIT */
/* bookmark - keeps a stream's offset in the file of --checkpoint, and detects a stream that was recreated */
#ifndef CONSUME_BOOKMARK_H
#define CONSUME_BOOKMARK_H

#include "consume/consume.h"
#include "output/output.h"

/* Opens the checkpoint file.  Exits with status 64, 73 or 78 if it cannot be used. */
void	bookmark_open(const char *name, const struct consume *what, const struct rmq_config *config);
void	bookmark_start(struct rmq *mq);			/* sets the offset to read from; call after rmq_consume() */
bool	bookmark_resumes(void);				/* whether a saved offset overrides --offset */
bool	bookmark_lacks_position(void);			/* whether there is a checkpoint file without an offset yet */
void	bookmark_set_position(uint64_t offset);		/* writes the offset to the checkpoint file */
/* Call on RMQ_LOST if the stream is the only source, so that reading resumes at the last message. */
void	bookmark_lost(struct rmq *mq, const char *stream);
void	bookmark_stopped(void);				/* call on RMQ_STOPPED */
/* Call for each delivery.  Returns true if it must be skipped, such as one that was printed before. */
bool	bookmark_passed(struct rmq *mq, uint64_t offset, struct rmq_bytes body);
/* Returns the number under which the output tracks the delivery at this offset; it grows even if offsets restart. */
uint64_t bookmark_cookie(uint64_t offset);
/* Advances the checkpoint past a delivery that is not printed. */
void	bookmark_left_out(struct output *out, uint64_t offset);
int64_t	bookmark_time(uint64_t cookie);	/* when the position behind this output record should be saved; -1: never */
void	bookmark_save(uint64_t cookie);
/* When to stop waiting for the checkpoint's last message, and call bookmark_look_further(); -1: none is awaited. */
int64_t	bookmark_deadline(int64_t quiet_since);
void	bookmark_look_further(struct rmq *mq);
/* Takes the answer to a count of the stream.  Returns false if this module did not ask for it. */
bool	bookmark_counted(struct rmq *mq, const struct rmq_event *e, bool stopping);
bool	bookmark_saw_gap(void);	/* whether retention has removed offsets that were not yet read */
bool	bookmark_good(void);	/* false if saving failed or the stream's replica lags too long */
int	bookmark_status(bool connected);	/* the exit status for the checkpoint's error, or EX_OK */
void	bookmark_report(void);			/* prints that error */

#endif
