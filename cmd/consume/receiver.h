/* SPDX-License-Identifier: MIT */
/* What the files of this room know of a program that receives. */
#ifndef RECEIVER_H
#define RECEIVER_H

#include <poll.h>
#include <stdbool.h>
#include <stdint.h>

#include "consume/consume.h"
#include "loop/ending.h"
#include "loop/link.h"
#include "loop/rate.h"
#include "match/hooks.h"
#include "match/match.h"
#include "message/consumer.h"
#include "output/output.h"
#include "settle/browse.h"
#include "settle/empty.h"
#include "settle/unsettled.h"

/* How many messages of a queue may be in hand, and how fast they are taken: see consume/pace.c. */
struct pace {
	uint64_t	 n, first;	/* now, and at least */
	bool		 fixed;
	int64_t		 since;		/* the first of these: */
	uint64_t	 came, bytes;
	uint64_t	 written;	/* to the output, before */
};

/* A queue that is received from. */
struct source {
	struct pace	 pace;
	uint64_t	 held;		/* delivered on this connection */
	uint64_t	 dropped;	/* of these: acknowledged without being printed */
	uint64_t	 credited;	/* of these: printed by a peek of a stream, and acknowledged to get more */
	uint64_t	 examined;	/* of these: printed, counted or passed over */
	uint64_t	 surplus;	/* --peek: delivered beyond the end or the limit */
	uint64_t	 requeued;	/* --peek: the most that it held when they were lost */
	bool		 seen;		/* it sent a message */
	bool		 stream;	/* known when it did, unless it has copies from one */
	enum rmq_count	 count;		/* of the last known count; RMQ_COUNT_NONE: there was none */
	int64_t		 offset;	/* of the last message of a stream */
	uint64_t	 tag;		/* of the last message printed */
	uint32_t	 rest;		/* --peek: messages beyond the prefetch */
	int64_t		 end;		/* --until-empty: the first offset published after the start */
	bool		 at_end;	/* the stream was read up to there */
	uint32_t	 others;	/* for empty_judge() */
	bool		 shared;	/* the queue has other consumers */
	bool		 owed;		/* a lost connection still holds messages of it */
	bool		 stalled;	/* it sends nothing: it has a single active consumer, or no leader */
	bool		 silent;	/* a stream that delivered nothing despite its count; warned of once */
};

struct receiver {
	const struct consume *what;
	struct source	*sources;	/* one for each queue */
	uint64_t	 limit;		/* of the unsettled deliveries of each queue */
	bool		 limit_is_default;	/* --until-empty would lift it */
	struct browse	*browse;	/* without queues, unless they are peeked at */
	struct rmq	*mq;
	struct output	 out;
	struct folder	 folder;	/* --output-dir */
	short		 revents;	/* of the output */
	struct unsettled *unsettled;
	struct rate	 rate;
	struct hooks	*hooks;		/* --judge, --transform; NULL: neither */
	int		 command_status;	/* exit status for the last failure of these, or 0 */

	uint64_t	 taken;		/* messages given to the output */
	uint64_t	 taken_at_loss;	/* of these: before the last lost connection */
	uint64_t	 repeats;	/* of these: redelivered after a loss, so perhaps printed twice */
	uint64_t	 acked;		/* the last tag that was acknowledged */
	int64_t		 acked_at;
	int64_t		 ack_due;	/* when delayed acknowledgements are sent; -1: there are none */
	int64_t		 group_due;	/* when an incomplete group is acknowledged; -1: there is none */
	int64_t		 cancel_at;	/* when the tail probe has had its time; -1: not waiting */
	int64_t		 end_at;	/* --timeout; negative: none */
	int64_t		 last;		/* when something came */
	char		 trouble[512];	/* at the end: why there is no connection; "": there is one */

	struct empty	 empty;		/* --until-empty */
	unsigned	 restarts;	/* --peek: losses in a row after which it got no further */
	const char	*no_stream;	/* a queue that had to be a stream and is none, or NULL */
	bool		 drained;	/* that is what ended the run */
	bool		 timed_out;	/* a time limit did */

	struct link	 link;
	bool		 ready_in_time;	/* the subscriptions stood before a stop was requested */
	bool		 seeks_position;	/* a new checkpoint has no offset yet, so a stop delays the cancel */
	bool		 active;	/* a message came in this turn */
	bool		 held;		/* deliveries stayed in the session */
	enum ending	 ending;
	bool		 hurried;	/* by a signal or a time limit */
	bool		 no_ack;	/* the broker forgets what it sends */
	bool		 takes;		/* what is printed is acknowledged */
	bool		 copy_failed;	/* from unsettled_errors(), kept for the report */
	bool		 in_doubt;	/* the broker may not have got the acknowledgements */
	int		 signal;	/* that ends us */
	int64_t		 give_up_at;	/* after it; negative: never */
};

void	receiver_stop(struct receiver *);	/* takes no more messages */
bool	receiver_is_busy(const struct receiver *r);	/* so a lack of deliveries says nothing about the queues */
const char *receiver_queue(const struct receiver *, size_t source);
/* A number among the headers; -1: there is none of that name. */
int64_t	receiver_header(const struct receiver *, const struct rmq_delivery *, const char *name);

/* empty.c: --until-empty */
int64_t	receiver_ask_time(const struct receiver *);	/* negative: there is nothing to ask */
void	receiver_ask(struct receiver *);		/* if it is time to */
void	receiver_answered(struct receiver *, const struct rmq_event *);

/* deliver.c */
bool	deliver_message(struct receiver *r, const struct rmq_delivery *d);	/* false: past the end */
void	deliver_results(struct receiver *r);	/* of --judge and --transform; at every turn */
void	deliver_cancel(struct receiver *r);	/* the running command; its message stays unacknowledged */

/* probe.c */
enum { PROBE_QUIET_MS = 200 };		/* without a delivery, until a stream's end counts as found */
void	probe_start(struct receiver *r);	/* after the main subscriptions */
void	probe_ready(const struct receiver *r);	/* on RMQ_READY */
void	probe_delivered(struct receiver *r, const struct rmq_delivery *d);	/* to a consumer that is no source */
bool	probe_admits(struct receiver *r, struct source *s);	/* for each message of a stream; false: past the end */
int64_t	probe_deadline(void);			/* for probe_save(); -1: none */
void	probe_save(struct receiver *r);		/* a new checkpoint's position, when it is due */

/* pace.c */
void	pace_begin(struct receiver *, uint64_t n, bool fixed);	/* fixed, or not more at first */
void	pace_came(struct receiver *, const struct rmq_delivery *);
void	pace_adjust(struct receiver *, int64_t now);
int64_t	pace_time(const struct receiver *);	/* when it is to be called again; negative: when something happens */
void	pace_lost(struct receiver *r, bool timed_out);	/* on the next connection it begins anew */
unsigned pace_group(const struct receiver *);	/* records that are synced together */

/* filter.c */
extern struct match_list receiver_filters;		/* --filter */
bool	receiver_selects(void);				/* --filter or --judge */
void	receiver_check_filters(const struct consume *);	/* exits 64 where messages would be lost */
bool	receiver_wants(const struct receiver *, const struct rmq_delivery *);

/* stream.c */
void	stream_check(void);				/* the options; exits 64 */
bool	stream_filters(void);				/* --stream-filter */
bool	stream_expected(void);				/* the user says that it is one */
bool	stream_has_offset(void);			/* so the broker refuses any other queue */
bool	stream_offset_is_relative(void);		/* to the time of the subscription: next, last, an age */
bool	stream_reads_backlog(void);			/* so a stream that is not empty must deliver */
void	stream_insist(void);				/* the broker refuses what is none */
bool	stream_misses(const struct receiver *);		/* what is published while it is away may not come */
bool	stream_began_at_end(const struct source *s);	/* it proved to be one, and no offset was given */
void	stream_report(const struct receiver *r);	/* warns if one was drained without an offset */
/* Of each delivery: false if it was filtered out. */
bool	stream_wants(struct receiver *, struct source *, const struct rmq_delivery *);

/* bookmark.c: --checkpoint, and what its place is called there: the offset after the last message that was written */
extern const char *bookmark_file;		/* NULL: there is none */
/* Exits 64, 73 or 78 with a message if it cannot be used. */
void	bookmark_open(const struct consume *, const struct rmq_config *);
bool	bookmark_resumes(void);				/* at a saved offset, whatever --offset says */
bool	bookmark_lacks_position(void);		/* there is a checkpoint, and it has no offset yet */
void	bookmark_set_position(uint64_t offset);	/* saves where the first run began */
void	bookmark_start(const struct receiver *);	/* once it has subscribed */
/* Of each message: it was written by an earlier run. */
bool	bookmark_passed(struct receiver *, uint64_t offset);
void	bookmark_left_out(struct receiver *, uint64_t offset);	/* nobody wants this message: it is passed */
int64_t	bookmark_time(uint64_t offset);		/* when it is to be saved, negative: never */
void	bookmark_save(uint64_t offset);
/* For the stream to prove that it is the same; negative: it did, or it is empty. */
int64_t	bookmark_deadline(const struct receiver *);
bool	bookmark_counted(struct receiver *r, const struct rmq_event *e);	/* false: it did not ask */
bool	bookmark_good(struct receiver *);	/* at every turn; false: it cannot be written */
int	bookmark_report(const struct receiver *);	/* says so: the exit status, 0: it is good */

/* peek.c */
extern bool peek_only;		/* --peek: nothing is taken */
void	peek_check(void);			/* the options; exits 64 */
void	peek_lost(struct receiver *r);		/* before the deliveries are forgotten; may stop the run */
void	peek_run(struct receiver *r);		/* at every turn; may stop the run */
int	peek_report(const struct receiver *r);	/* says what was not seen; the exit status */

/* settle.c */
void	receiver_settle(struct receiver *);	/* at every turn */

/* end.c */
void	receiver_check_limits(struct receiver *);
void	receiver_check_signals(struct receiver *);
int64_t	receiver_deadline(const struct receiver *);	/* of the next limit; negative: none */
bool	receiver_over(const struct receiver *);
/* After the session was freed: says what went wrong; the exit status. */
int	receiver_report(const struct receiver *, const struct rmq_error *);

#endif
