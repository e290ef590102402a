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
#include "publish/records.h"
#include "publish/rejects.h"
#include "publish/replay.h"

/* The first record with some outcome.  Its place is noted at once, because the input forgets it. */
struct first_record {
	uint64_t	 number;	/* 0: none */
	char		 place[1024];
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

	struct rmq_counts	 counts;
	struct link		 link;
	bool			 fed;		/* nothing more will be read; see sender_is_fed() */
	bool			 hopeless;	/* what is not settled will not be */
	int			 status;	/* exit status of the first failure */
	int			 sig;
	int64_t			 input_ended_at;	/* rmq_now(); 0: not yet */
	bool			 spools_at_signal;

	int64_t			 deadline, grace_until;	/* rmq_now(), -1: none */

	struct records		 records;	/* from `settled` on */
	uint64_t		 settled;	/* number of the last record before the first that is not */
	struct rejects		 rejects;
	struct checkpoint	 checkpoint;
	uint64_t		 bad;		/* records that were not even handed to the session */
	uint64_t		 resumed;	/* records that earlier runs have sent */
	uint64_t		 too_long;	/* the last record that was counted as bad before it was read whole */
	uint64_t		 empty_lines;	/* records that are no message: see key_skips() */
	uint64_t		 first_rejected;	/* the first record that was skipped with a word, 0: none */
	int			 rejected_status;	/* exit status that it would have ended the run with */
	uint64_t		 first_failed;	/* the first record that was neither delivered nor set aside, 0: none */
	struct input_position	 resume_at;	/* where in the input that one begins */
	struct first_record	 first_returned, first_nacked;
	char			 returned[256];	/* why the first one came back */
	char			 returned_to[600];	/* and where it was to go */
	int64_t			 warn_again_at;	/* of unroutable messages, at the earliest; 0: none was warned of */
	uint64_t		 confirmed_at_warning;
	int64_t			 nacked_at;	/* rmq_now(), the last time; 0: never */
	char			 error[1024];	/* the first failure */
};

/* One line for the first failure, which stays; after it nothing more is read. */
void	sender_fail(struct sender *, int status, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
bool	sender_keeps(const struct sender *, int status);	/* does a message that fails so go to the spool? */
bool	sender_chats(const struct sender *);		/* will people be shown the message? */
bool	sender_is_fed(const struct sender *);	/* nothing more will be read, as things are now */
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
void	keep_message(struct sender *);		/* at the end, if it was not delivered */

/* watch.c: what happened in this turn of the loop */
void	watch_events(struct sender *);
void	watch_first_signal(struct sender *s, int sig);
void	watch_signals(struct sender *);
void	watch_times(struct sender *);
int64_t	watch_next_time(const struct sender *);	/* when watch_times() has something to say, -1: never */
bool	watch_has_work(const struct sender *);	/* is there anything that a limit of time could be for? */

/* ledger.c: what became of each record, and where in the input to go on */

bool	ledger_add(struct sender *s);	/* the record that the input gave last; false: no memory */
void	ledger_extend(struct sender *s);	/* the last record ends where the input stands now */
const char *ledger_place(const struct sender *s, uint64_t number);	/* source_place() of an unsettled record */
/* A record will never be delivered: it is set aside, or ends the run with this status. */
void	ledger_reject(struct sender *, uint64_t number, int status, const char *why, size_t len);
/* The status of them all is that of the first one in the input. */
void	ledger_note_rejected(struct sender *, uint64_t number, int status);
void	ledger_note_failed(struct sender *, uint64_t number);	/* the input is resumed there, if at none before */
void	ledger_settle(struct sender *);	/* what the counts say: which records need no more attention */
uint64_t ledger_unsent(const struct sender *s);	/* records that were read, and are neither bad nor sent */
uint64_t ledger_next_offset(const struct sender *);	/* all before it was delivered, or set aside */
void	ledger_save_checkpoint(struct sender *);

/* unsent.c: at exit, counts the records that were taken from a pipe and not delivered, and rejects them */
void	unsent_report(struct sender *s);

/* end.c: what became of it all; frees.  The exit status, unless a signal is passed on. */
int	end_conclude(struct sender *);
bool	end_write_report(const struct sender *s, int status, const char *error);	/* warns if it fails */

#endif
