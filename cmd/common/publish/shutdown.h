/* SPDX-License-Identifier: MIT */
/* shutdown - decides whether a sender reads, drains or has given up, and its deadlines; no I/O */
#ifndef PUBLISH_SHUTDOWN_H
#define PUBLISH_SHUTDOWN_H

#include "loop/interrupt.h"
#include "publish/plan.h"

/* Other files only read this.  Times are values of rmq_now(), or -1 for none. */
struct send_shutdown {
	const struct send_plan *plan;
	enum send_stage {
		SEND_READING,
		SEND_FLUSHING,	/* nothing more is read, but buffered records are published */
		SEND_DRAINING,	/* no more records are taken, but outstanding confirms are awaited */
		SEND_ABANDONED	/* nothing more is awaited */
	}		 stage;
	struct interrupt interrupt;
	bool		 spools_at_signal;	/* at the first signal, the message was whole and could be spooled */
	int64_t		 input_trusted_at;	/* from this time on, a signal has not truncated the input */
	int64_t		 deadline, grace_until;
	int64_t		 flush_until;		/* when a stopped follower holds back what is still unsent */
	uint64_t	 settled;		/* the last settled record at the previous shutdown_observe() */
};

struct send_state {
	bool		 up;			/* the session is connected and ready to publish */
	bool		 was_up;		/* it has been so at least once in this run */
	bool		 session_ended;		/* it has failed, and no message remains to be read for the spool */
	bool		 failed;		/* see sender_fail() */
	bool		 undeliverable;		/* a message is unroutable, or was nacked for good */
	bool		 record_waits;		/* a record is due, but the session or --rate holds it back */
	bool		 input_ended;
	uint64_t	 settled, unsettled, in_doubt;
	int64_t		 uploaded_at;		/* as in struct rmq_progress */
};

enum send_timeout { SEND_IN_TIME, SEND_FLUSH_EXPIRED, SEND_LIMIT_EXPIRED, SEND_GRACE_EXPIRED };

/* `has_writer' is false for operands and regular files, which no other process can cut short. */
void	shutdown_start(struct send_shutdown *s, const struct send_plan *plan, bool has_writer);
void	shutdown_enter(struct send_shutdown *s, enum send_stage stage);	/* never returns to an earlier stage */
void	shutdown_note_input_end(struct send_shutdown *s, int64_t now);
bool	shutdown_may_spool(const struct send_shutdown *s, int sig, int64_t now);	/* if this signal came now */
/* The first signal ends the reading.  A second one ends the waiting too, and returns false. */
bool	shutdown_note_signal(struct send_shutdown *s, int sig, int64_t now);
/* Updates the stage and the deadline. */
void	shutdown_observe(struct send_shutdown *s, const struct send_state *state, int64_t now);
bool	shutdown_is_over(const struct send_shutdown *s, const struct send_state *state);
/* Ends the flush or abandons the run if a deadline has passed.  shutdown_next_time() says when that can be. */
enum send_timeout shutdown_check_time(struct send_shutdown *s, bool was_up, int64_t now);
int64_t	shutdown_next_time(const struct send_shutdown *s, bool was_up);

#endif
