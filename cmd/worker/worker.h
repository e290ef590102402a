/* SPDX-License-Identifier: MIT */
/*
 * What the parts of a worker know of each other.
 *
 *	loop.c		its session, and what happens in each turn
 *	wait.c		what it waits for between turns
 *	subscribe.c	for how many messages, and for how long
 *	queues.c	the queues that it serves
 *	hold.c		how many messages may be in hand
 *	empty.c		whether the queues are empty
 *	leftover.c	what --until-empty leaves in retry queues
 *	report.c	how it is: for SIGUSR2, and for who supervises it
 *	stage.c		from work to the end
 *	end.c		limits, signals and the end
 *	fleet.c		the same from elsewhere, for who may
 *	jobs.c		a message from its delivery until its command has ended
 *	turns.c		the keys by which schedule/ decides whose command may start
 *	batch.c		several messages for one command
 *	settle.c	what settles it, and the wish to stop
 *	run.c		the start of its command, by runner/
 *	results.c	where the output of the command goes
 *	log.c		what is written down of it
 *	failed.c	what becomes of the message when it failed
 *	copying.c	copies of the message, until they are confirmed
 *	replies.c	the reply to it, until that is confirmed
 */
#ifndef WORKER_H
#define WORKER_H

#include <rmq.h>

#include "connect/parent.h"
#include "loop/link.h"
#include "loop/rate.h"
#include "output/output.h"
#include "settle/empty.h"
#include "settle/unsettled.h"
#include "worker/finished.h"
#include "worker/fleet.h"
#include "worker/job/exit_map.h"
#include "worker/job/joblog.h"
#include "worker/job/pipes.h"
#include "worker/job/tasks.h"
#include "worker/once.h"
#include "worker/queues.h"
#include "worker/recount.h"
#include "worker/reply.h"
#include "worker/retry/breaker.h"
#include "worker/retry/handover.h"
#include "worker/retry/policy.h"
#include "worker/runner/runner.h"
#include "worker/schedule/schedule.h"
#include "worker/stage.h"
#include "worker/suspend.h"
#include "worker/unanswered.h"

enum output_mode { OUTPUT_OURS, OUTPUT_LINES, OUTPUT_PIECE };	/* see worker/results.h */

/* Why nothing is taken for now. */
#define AGAINST_PAUSE	1U	/* SIGUSR1 */
#define AGAINST_BUSY	2U	/* all jobs are, with messages that were lost: new ones would only wait */
#define AGAINST_COUNT	4U	/* as many as were asked for were taken */
#define AGAINST_JOBS	8U	/* as many commands have begun as may */

/* What was said once, and is not said again before it was over. */
#define TOLD_OUTPUT	1U	/* that it cannot be written */
#define TOLD_NOT_TAKEN	2U	/* that the broker refuses copies for now */
#define TOLD_NO_CALLER	4U	/* that who asked has gone */
#define TOLD_NO_ID	8U	/* that a message has none */
#define TOLD_NO_QUEUE	16U	/* that there is none for a copy */
#define TOLD_NO_ONCE	32U	/* that the file of --once cannot be written */

enum serving {
	NOT_SUBSCRIBED,
	SUBSCRIBED,	/* the session knows of the queues */
	SERVED		/* and the broker once did */
};

/* What is known of the length of jobs: see worker/hold.c. */
struct hold {
	size_t		 ended;		/* commands, since then: */
	int64_t		 since, last;	/* and the last one */
	size_t		 ahead;		/* messages to take ahead */
	size_t		 body_size;	/* moving average */
	int64_t		 doubt_until;	/* nothing is taken ahead before */
	bool		 requeue_due;	/* of what was taken ahead */
	int64_t		 shrunk_at;	/* when the small prefetch for that took effect; 0: not yet */
};

struct worker {
	const struct rmq_config *config;
	struct rmq	*mq;
	char		**command;	/* NULL: pretend to work */
	struct worker_queue *queues;
	size_t		 nqueues;
	bool		 queues_named;	/* by the user, not by default */
	struct rmq	**sessions;	/* that are waited for */
	environ_export	*connection;	/* for its environment */
	char		 broker[PARENT_TEXT];	/* likewise */
	size_t		 jobs;		/* commands that may run at once */
	size_t		 load;		/* messages that they have then */
	size_t		 hold;		/* messages that may be in hand, of all queues */
	struct hold	 pace;
	int64_t		 grace;		/* ms for running commands, at the end */
	int64_t		 count;		/* messages to take, -1: no limit */
	int64_t		 max_jobs;	/* commands to start, 0: no limit */

	struct runner	*runner;
	struct policy	 policy;
	struct breaker	 breaker;
	struct rate	 rate;		/* of commands that begin */
	struct outbox	*replies;
	struct unsettled *unsettled;
	struct handover	 handover;	/* --order-by */
	struct suspend	 suspend;
	struct fleet	 fleet;		/* --fleet */
	struct empty	 empty;		/* --until-empty */
	struct schedule	 schedule;
	struct finished	 finished;
	struct once	 once;		/* the same, on the disk */
	struct recount	 recount;
	struct unanswered unanswered;
	struct pipes	 pipes;
	enum output_mode output;	/* of commands */
	struct output	 out, err;	/* our standard output and error; out only if something is written to it here */
	uint64_t	 last_cookie;
	struct joblog	 log;

	int64_t		 taken, started, succeeded, fallen;	/* messages; commands, three times */
	int64_t		 dead;		/* messages that it dead-lettered */
	const char	*dead_from;	/* their queue; NULL: several */
	int64_t		 active;	/* when a message last came or went */
	int		 obstacle;	/* exit status: no command can be run at all, 0: none in sight */

	enum stage	 stage;
	int64_t		 stage_end;	/* of all stages but the first */
	int		 status;
	char		 trouble[600];	/* when it began to end: why no messages could come; "": they could */
	int		 signals, signal; /* how many asked for the end, and which was the first */
	int64_t		 began;
	struct link	 link;
	enum serving	 serving;
	unsigned	 against, told;	/* AGAINST_, TOLD_ */
	bool		 wish;		/* it is to stop: the loop sees to it */
	bool		 hurried;	/* by a signal or a time limit */
	bool		 consuming;	/* deliveries may still come */
	bool		 closing;	/* the goodbye is said */
	bool		 failed;	/* the session */
	bool		 copy_failed;	/* from unsettled_errors(), kept for the verdict */

	/* These are options, not states: they never change, so they have no place among the stages. */
	bool		 hold_fixed;	/* by --prefetch or a small count */
	bool		 resident;
	bool		 chats;
	bool		 writes;	/* to a file or our standard output */
	bool		 replies_to;	/* who asked; what else is in the queue is an ordinary job */
};

void	hold_begin(struct worker *w, int64_t prefetch);	/* 0: it adapts */
void	hold_taken(struct worker *w, size_t body_size, int64_t now);	/* a message, before it is scheduled */
void	hold_ended(struct worker *, int64_t now);	/* a command */
void	hold_adjust(struct worker *, int64_t now);
int64_t	hold_time(const struct worker *);		/* when to call again, -1: whenever something happens */

void	worker_begin(struct worker *, int notify_fd);	/* with what the options say, opens all that it needs */
void	worker_run(struct worker *);			/* until it is over */
void	worker_free(struct worker *);

void	wait_for_more(struct worker *w);	/* between two turns */
void	wait_for_handlers(struct worker *w);	/* after the last */

void	worker_subscribe(struct worker *);
const char *worker_advice(const struct rmq_error *error);	/* to append to its text, or "" */

int64_t	worker_ask_time(const struct worker *);	/* -1: there is nothing to ask */
void	worker_ask(struct worker *, int64_t now);	/* the broker, if it is time to */
void	worker_answered(struct worker *, const struct rmq_event *);

void	leftover_tell(const struct worker *w);	/* at the end, on a terminal */
void	worker_report(const struct worker *, int64_t now);	/* what runs since when, on standard error */
void	worker_introduce(const struct worker *);	/* to a terminal, unless it chats */
void	worker_show(const struct worker *);		/* how far it is */
void	worker_notify(const struct worker *);	/* who supervises it: whether it takes messages */

void	worker_stop(struct worker *, int status);	/* as soon as the loop sees it; the first reason decides */
bool	worker_works(const struct worker *);	/* and is not to stop */
bool	worker_paused(const struct worker *);	/* by SIGUSR1 */
bool	worker_has_begun_all(const struct worker *);	/* the commands of --max-jobs */
void	worker_caught(struct worker *, int sig);
void	worker_resume(struct worker *);		/* taking messages, if nothing is against it */
void	worker_take_again(struct worker *, int64_t n);
int64_t	worker_deadline(const struct worker *);
void	worker_check_limits(struct worker *, int64_t now);
bool	worker_over(struct worker *, int64_t now);
int	worker_verdict(const struct worker *);		/* the exit status, or an end by a signal */

void	jobs_take(struct worker *, const struct rmq_delivery *);
void	jobs_start(struct worker *);		/* what waits, while jobs are free */
int64_t	jobs_time(const struct worker *);	/* when one more may start if nothing comes, -1: never */
void	jobs_collect(struct worker *w, int64_t now);	/* the results of the runner */
void	jobs_recall(struct worker *w);		/* what was sent ahead, if nothing more may start */
void	jobs_due(struct worker *, int64_t now);	/* what has rested long enough */
void	jobs_settle(struct worker *, struct task *);	/* its command has ended, and its output is where it belongs */
void	settle_noted(struct worker *);		/* what the file of --once is to know */
void	settle_nack_waiting(struct worker *);	/* what does not run */
/* Of that only what has never run: the attempts at the others are known here alone. */
void	settle_nack_untried(struct worker *);
size_t	settle_untried(const struct worker *);	/* how many there are */
void	settle_give_back(struct worker *);	/* all that does not run */
void	settle_leave_rest(struct worker *);	/* to the end of the session, when all else is settled */
void	jobs_end(struct worker *, int sig);	/* what runs, before its time */
void	jobs_lost(struct worker *);		/* commands whose messages are no longer ours, as --on-lost says */
/* These settle a message, and remove its task. */
void	settle_turn_down(struct worker *, struct task *, enum exit_action);
void	settle_success(struct worker *, struct task *);	/* acknowledged, as soon as the file of --once knows it */
void	settle_done(struct worker *, struct task *, bool succeeded);	/* acknowledged; succeeded: its command, too */
void	settle_nack(struct worker *, struct task *);	/* it goes back: not its fault */
void	settle_reject(struct worker *, struct task *);	/* it goes back: its attempt failed */
void	settle_delay(struct worker *, struct task *);	/* the same, to a queue that delays it */

void	run_open(struct worker *w);	/* the runner that the options ask for */
void	run_command(struct worker *, struct task *, const struct rmq_delivery *);	/* the next attempt at it */
/* The parts of it.  False: its command is not to run, and it is settled. */
bool	run_look(struct worker *, struct task *, const struct rmq_delivery *, struct rmq_properties *);
void	run_launch(struct worker *w, struct task *t, const struct environ_source *message, struct rmq_bytes input);
struct environ_source run_message(const struct worker *w, const struct task *t, const struct rmq_delivery *d,
	    const struct rmq_properties *p);	/* after run_look() */
unsigned run_attempts_before(const struct rmq_table *headers);

/* One attempt failed; t->failure.reason: it must not be tried again. */
void	failed_attempt(struct worker *, struct task *, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
void	failed_move_tried(struct worker *);	/* to retry queues: here no command would run soon */
int64_t	failed_wait_until(const struct worker *);	/* if they are more than the jobs take, -1: they stay */
void	failed_later(struct worker *, struct task *, const char *how);	/* its command ended so: it is too early */
bool	failed_undelayed(struct worker *w, struct task *t);	/* true: it was redelivered too soon, and rests now */
void	failed_go_back(struct worker *, struct task *, const char *what);	/* after a pause that grows */
void	copying_run(struct worker *, int64_t now);	/* sends copies, and acknowledges what was confirmed */

/* The task's reply is sent, and then the request acknowledged; error: what went wrong beside the command, or NULL. */
void	replies_send(struct worker *w, struct task *t, const char *error);
void	replies_outcome(struct worker *w, struct task *t);	/* as the command ended */
void	replies_run(struct worker *);
char	**replies_tutorial_command(void);	/* for a server without a command or a queue */

/* The job log, from the start of a command to what became of its message.  Without --joblog nothing happens here. */
void	log_open(struct worker *);		/* or ends the program */
void	log_close(struct worker *);
bool	log_begin(struct task *t, const struct runner_request *request);	/* false: no memory */
void	log_ended(struct task *t, const struct runner_job *job);	/* its command, just now */
void	log_outcome(struct worker *, struct task *, const char *outcome);	/* what became of its message */
void	log_lost(struct worker *);	/* of what is forgotten with its tag, before it is */

#endif
