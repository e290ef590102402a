/* SPDX-License-Identifier: MIT */
/*
 * A sender at work.  publish.c turns the loop: feed.c fills the session, watch.c sees what happened, end.c says what
 * became of it all; ledger.c is below these, and sender.c below them all.
 */
#ifndef SENDER_H
#define SENDER_H

#include "loop/link.h"
#include "input/source.h"
#include "publish/checkpoint.h"
#include "publish/plan.h"
#include "loop/rate.h"
#include "publish/ledger.h"
#include "publish/rejects.h"
#include "publish/replay.h"
#include "publish/shutdown.h"

/* What the warnings and errors about returned and nacked messages need. */
struct complaints {
	char		 first_returned[1024], first_nacked[1024];	/* their places, which the input forgets */
	char		 returned[256], returned_to[600];	/* the first return's reason and destination */
	int64_t		 warn_again_at;		/* the earliest next warning about a return; 0 before the first */
	uint64_t	 confirmed_at_warning;
	int64_t		 nacked_at;		/* the time of the latest nack, or 0 */
};

/*
 * Of its booleans single, skip and talk say what was asked for, and never change; skipping and offline are about the
 * record at hand, fed and hopeless about the end, and any two of these can be true.
 */
struct sender {
	struct rmq		*mq;
	struct send_plan	 plan;
	struct rmq_message	 message;	/* the next one, and what all have in common */
	struct input		 in;
	struct follow		*follow;	/* fills the input, or NULL */
	enum input_status	 next;		/* what input_next() said last */
	bool			 skipping;	/* a record that is too long */
	const char		*offline;	/* why the message goes there without trying the broker, or NULL */
	struct rate		 rate;
	struct replay		 replay;
	int64_t			 flush_at;	/* rmq_now() at which an unfinished --multiline message ends; 0: none */
	uint64_t		 input_size;
	bool			 piped;		/* the input cannot be read again, and there is no spool */
	bool			 may_preview;	/* input_preview() has yet to be tried */
	size_t			 previewed;	/* bytes of the input that are buffered, but still in the pipe */

	struct link		 link;
	int			 status;	/* exit status of the first failure */

	struct send_shutdown	 shutdown;

	struct send_ledger	 ledger;
	struct rejects		 rejects;
	struct checkpoint	 checkpoint;
	struct complaints	 complaints;
	char			 error[1024];	/* the first failure */
};

/* One line for the first failure, which stays; after it nothing more is read. */
void	sender_fail(struct sender *, int status, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
bool	sender_keeps(const struct sender *, int status);	/* does a message that fails so go to the spool? */
bool	sender_chats(const struct sender *);		/* will people be shown the message? */
bool	sender_has_room(const struct sender *);	/* for one record more */

/* start.c: exits with a message on failure.  Returns a signal that arrived in the meantime, or 0. */
int	start_sender(struct sender *s, const struct target *target, const char *default_text, int argc, char *argv[]);

/* feed.c: from the input to the session */
void	feed_start(struct sender *s);
void	feed_session(struct sender *);		/* as long as it takes records */
bool	feed_is_due(const struct sender *);	/* there is more to feed, or to keep */
struct pollfd feed_pollfd(const struct sender *s);	/* for more input; its descriptor may be -1 */
void	feed_whole(struct sender *s);	/* reads and feeds a single message whose input has ended */
void	feed_readable(struct sender *s);	/* poll() reported it */

/* keep.c: what no broker takes now */
void	keep_start(const char *dir);	/* exits 64 or 73 if that cannot be */
/* Runs a deferred password command, unless messages wait in `dir'.  Returns a signal that interrupted it, or 0. */
int	keep_await_password(struct sender *s);
void	keep_check_order(struct sender *s);	/* sets .offline if messages wait there */
void	keep_if_offline(struct sender *s);
void	keep_message(struct sender *);		/* at the end, if it was not delivered */

/* watch.c: what happened in this turn of the loop */
void	watch_events(struct sender *);
void	watch_signal(struct sender *s, int sig);
void	watch_times(struct sender *);
int64_t	watch_next_time(const struct sender *);	/* when watch_times() has something to say, -1: never */

/* track.c */
const char *track_place(const struct sender *s, uint64_t number);	/* source_place() of an unsettled record */
bool	track_write_reject(struct sender *s, uint64_t number);		/* sets errno on failure */
/* The record can never be sent, so it is skipped, or else it ends the run with this status. */
void	track_refuse(struct sender *s, uint64_t number, int status, struct rmq_bytes why);
void	track_extend(struct sender *s);		/* adds the blank lines or "]" after the last record to that record */
void	track_settle(struct sender *s);		/* call it after ledger_update() */
const char *track_save(struct sender *s);	/* saves the checkpoint; returns an error message, or NULL */

/* unsent.c: at exit, counts the records that were taken from a pipe and not delivered, and rejects them */
void	unsent_report(struct sender *s);

/* end.c: what became of it all; frees.  The exit status, unless a signal is passed on. */
int	end_conclude(struct sender *);
bool	end_write_report(const struct sender *s, int status, const char *error);	/* warns if it fails */

#endif
