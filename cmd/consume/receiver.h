/* SPDX-License-Identifier: MIT */
/* The state that the receiver's loop shares with its steps.  The modules included here do not see it. */
#ifndef RECEIVER_H
#define RECEIVER_H

#include "consume/acker.h"
#include "consume/bookmark.h"
#include "consume/peek.h"
#include "consume/probe.h"
#include "loop/rate.h"
#include "match/hooks.h"

/* The prefetch of a source, and how fast it is used; owned by pace.c. */
struct pace {
	uint64_t	 n, first;	/* now, and at least */
	bool		 fixed;
	int64_t		 since;		/* the first of these: */
	uint64_t	 came, bytes;
	uint64_t	 written;	/* to the output, before */
};

struct source {
	struct pace	 pace;
	uint32_t	 others;	/* for empty_judge(); this and the rest are owned by empty.c */
	bool		 stalled;	/* it sends nothing: it has a single active consumer, or no leader */
	bool		 silent;	/* a stream that delivered nothing despite its count; warned of once */
};

struct receiver {
	const struct consume *what;
	const struct consume_plan *plan;
	struct rmq	*mq;
	struct link	 link;
	struct scan	 scan;
	struct source	*sources;	/* one for each queue, like the streams */
	struct stream	*streams;
	struct peek	*peek;		/* NULL in other modes */
	struct acker	 acker;
	struct empty	 empty;
	struct rate	 rate;
	struct hooks	*hooks;		/* NULL without --judge and --transform */
	struct output	 out;
	struct folder	 folder;

	uint64_t	 taken;		/* messages given to the output */
	uint64_t	 taken_at_loss;	/* of these: before the last lost connection */
	uint64_t	 repeats;	/* of these: redelivered after a loss, so perhaps printed twice */
	int64_t		 active_at;
	bool		 backlog;	/* deliveries wait in the session */

	int64_t		 end_at, give_up_at;	/* --timeout; after a signal; -1: none */
	int		 signal;
	bool		 hurried;	/* by a signal or a time limit */
	bool		 timed_out;
	bool		 ready_in_time;	/* the subscriptions stood before a stop was requested */
	bool		 in_doubt;	/* the broker may not have got the acknowledgements */
	bool		 met_counted;	/* before any output, a delivery whose requeue uses up a delivery limit */
	int		 command_status;	/* for the last failure of --judge or --transform, or 0 */
	const char	*no_stream;	/* a queue that had to be a stream and is none, or NULL */
	char		 trouble[512];	/* at the end: why there is no connection; "": there is one */
};

static inline void
receiver_stop(struct receiver *r)
{
	if (r->out.reader.tracked && !scan_stopping(&r->scan))
		output_track_reader(&r->out, true);
	scan_stop(&r->scan, probe_cancel_time(r->mq));
}

/* Then a lack of deliveries says nothing about the queues. */
static inline bool
receiver_is_busy(const struct receiver *r)
{
	return r->backlog || output_full(&r->out) || reader_pending(&r->out.reader);
}

static inline const char *
receiver_queue(const struct receiver *r, size_t source)
{
	return r->what->queues[source] != NULL ? r->what->queues[source] : rmq_named_queue(r->mq);
}

/* Until then the run waits for a checkpoint's stream to prove that it is the same; -1: it does not. */
static inline int64_t
receiver_proof_deadline(const struct receiver *r)
{
	return r->link.up && !scan_stopping(&r->scan) ? bookmark_deadline(r->active_at) : -1;
}

/* deliver.c */
bool	deliver_message(struct receiver *r, const struct rmq_delivery *d);	/* false: it is past the end */
void	deliver_results(struct receiver *r);	/* of --judge and --transform; at every turn */
void	deliver_cancel(struct receiver *r);	/* the running command; its message stays unacknowledged */
void	deliver_acks(struct receiver *r);	/* and the checkpoint; at every turn */

/* empty.c: --until-empty */
int64_t	receiver_ask_time(const struct receiver *r);	/* -1: there is nothing to ask */
void	receiver_ask(struct receiver *r);		/* if it is time to */
void	receiver_answered(struct receiver *r, const struct rmq_event *e);

/* pace.c */
void	pace_begin(struct receiver *r, uint64_t n, bool fixed);		/* unless it is fixed, n is the most at first */
void	pace_came(struct receiver *r, const struct rmq_delivery *d);
void	pace_adjust(struct receiver *r, int64_t now);
int64_t	pace_time(const struct receiver *r);		/* for pace_adjust(); -1: none */
void	pace_lost(struct receiver *r, bool timed_out);
unsigned pace_group(const struct receiver *r);		/* records that are synced together */

/* end.c */
void	receiver_check_limits(struct receiver *r);
void	receiver_check_signals(struct receiver *r);
int64_t	receiver_deadline(const struct receiver *r);	/* of the next limit; -1: none */
bool	receiver_over(const struct receiver *r);
int	receiver_report(const struct receiver *r, const struct rmq_error *error);	/* the exit status */

#endif
