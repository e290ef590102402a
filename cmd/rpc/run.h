/* SPDX-License-Identifier: MIT */
/* run - the state of rpc-call -l, and the steps that its loop in lines.c drives */
#ifndef RPC_RUN_H
#define RPC_RUN_H

#include "input/checkpoint.h"
#include "input/rejects.h"
#include "loop/interrupt.h"
#include "loop/link.h"
#include "output/output.h"
#include "rpc/backoff.h"
#include "rpc/lines.h"
#include "rpc/reply_queue.h"
#include "rpc/requests.h"
#include "rpc/target.h"

struct rpc_run {
	const struct rmq_config *config;
	struct rmq	*mq;
	struct link	 link;
	struct rpc_target target;
	struct reply_queue queue;
	struct requests	 requests;
	struct input	*in;
	struct rejects	 rejects;
	struct checkpoint checkpoint;
	struct input_position mark;	/* of the first line that a later run would send */
	struct output	 out;
	struct folder	 folder;
	const struct request *next;	/* a failed request that waits to be reported and printed, or NULL */
	char		 timeout[1536];	/* the error of an expired time limit, which is printed at the end */
	struct interrupt interrupt;
	uint32_t	 reported;	/* a bit for each exit status whose error was printed */
	struct rpc_backoff backoff;
	uint64_t	 failed_publishes;	/* when the run was closed */
	int64_t		 warning_ms;	/* the silence that gets a warning; 0 after the warning */
	bool		 ignored;	/* a reply had no correlation-id of this or an earlier run */
	/* Times of rmq_now(); -1: none. */
	int64_t		 active_at;	/* the last reply, also to an earlier run, or the start of the wait for one */
	int64_t		 deadline;	/* of -W */
	int64_t		 exit_by;	/* set by a signal, a time limit or a failed output */
};

/* setup.c */
void	rpc_connect(struct rpc_run *run);
/* Call it for RMQ_READY, RMQ_SUBSCRIBED and RMQ_ANSWERED. */
void	rpc_prepare(struct rpc_run *run, const struct rmq_event *e);
void	rpc_check_reply_queue(struct rpc_run *run);	/* replaces the session if another reply queue is needed */

/* feed.c */
bool	rpc_may_send(const struct rpc_run *run);
void	rpc_send_lines(struct rpc_run *run);
/* Fails a request that the broker has not taken, and stops sending. */
void	rpc_undelivered(struct rpc_run *run, uint64_t number, int status, struct rmq_bytes why);
void	rpc_refused(struct rpc_run *run, const struct rmq_event *e);	/* for RMQ_REFUSED */
bool	rpc_reject_unsent(struct rpc_run *run);	/* returns whether any input was not sent */
void	rpc_finish_backup(struct rpc_run *run);	/* names the backup of a pipe's lines, if there is one */

/* collect.c */
void	rpc_take_reply(struct rpc_run *run, const struct rmq_delivery *d);
void	rpc_print_replies(struct rpc_run *run);
void	rpc_finish_requests(struct rpc_run *run, bool abandoned);	/* see requests_next_done() */

/* mark.c */
bool	rpc_open_mark(struct rpc_run *run);	/* returns false if earlier runs have finished the batch */
/* Moves the mark past a line of requests_next_done(), and rejects it if it failed, unless its output is unwritten. */
void	rpc_pass_line(struct rpc_run *run, const struct request *r);
int64_t	rpc_mark_time(const struct rpc_run *run);	/* when rpc_save_mark() is due; -1: never */
void	rpc_save_mark(struct rpc_run *run);
void	rpc_save_reply_queue(struct rpc_run *run);	/* stores a new queue's UUID in any checkpoint */
/* The end of the summary for a batch that a later run can continue; NULL without a checkpoint, or at its end. */
const char *rpc_how_to_continue(const struct rpc_run *run);
int	rpc_batch_status(const struct rpc_run *run);	/* 1 if any run had a failed line; mentions earlier ones */

/* report.c */
/* Stops sending, and prints the error unless an earlier one had the same status. */
void	rpc_fail(struct rpc_run *run, int status, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
bool	rpc_can_report(int wait_ms);	/* whether standard error takes a line without blocking */
void	rpc_check_rejects(struct rpc_run *run);
int	rpc_output_failed(const struct rpc_run *run);	/* as print_failed() */
const char *rpc_line_name(const struct request *r);	/* "line 7 ('its beginning')"; valid until the next call */
const char *rpc_awaited(const struct rpc_run *run);	/* the oldest awaited line, and possible causes; likewise */
void	rpc_show_progress(const struct rpc_run *run);
/*
 * Of the unanswered requests, `withheld' never left this host, and `refused' came back from the broker.  The summary
 * ends with `how_to_continue'; if that is NULL, it names the reject file.
 */
void	rpc_summarize(const struct rpc_run *run, uint64_t withheld, uint64_t refused, bool input_remains,
	    const char *how_to_continue);

#endif
