/* SPDX-License-Identifier: MIT */
/*
 * reply_queue - the durable queue for the replies of rpc-call -l, and the correlation-ids of one run
 *
 * The queue keeps replies while the caller reconnects.  It expires if a run cannot delete it.  While the node of a
 * classic queue is down, servers drop their replies.  A quorum queue survives that, but uses up one of the broker's
 * atoms until its restart, so it is the default only with several hosts.
 *
 * A resumed batch reuses the name of the last run's queue, to see that the servers are working off that run's requests.
 */
#ifndef RPC_REPLY_QUEUE_H
#define RPC_REPLY_QUEUE_H

#include <rmq.h>

enum reply_queue_type { REPLY_QUEUE_DEFAULT = -1, REPLY_QUEUE_CLASSIC, REPLY_QUEUE_QUORUM };
extern const char *const reply_queue_types[];	/* their names, for opt_choice */

enum reply_queue_state {
	REPLY_QUEUE_COUNTING,		/* the name is an earlier run's, so the queue's consumers are counted first */
	REPLY_QUEUE_TAKEN,		/* that queue has a consumer, or may have one */
	REPLY_QUEUE_SUBSCRIBING,
	REPLY_QUEUE_IN_USE		/* requests may name the queue, so it can no longer be replaced */
};

struct reply_queue {
	enum reply_queue_type type;	/* REPLY_QUEUE_DEFAULT: that of the virtual host */
	enum reply_queue_state state;
	bool		 may_fall_back;	/* it is a quorum queue, but no option has asked for that */
	bool		 is_reused;	/* an earlier run had the same name */
	bool		 is_unavailable;	/* the broker has failed or delayed the last request about it */
	unsigned	 counts;	/* of its consumers, so far */
	char		 name[64];
	char		 trouble[192];	/* why replies may be lost, with the remedy; or "" */
	char		 id[64];	/* the last correlation-id: the run's UUID, a dot and a line number */
	size_t		 prefix_len;	/* up to that number */
	struct rmq	*deleter;	/* the session that is deleting the queue, or NULL */
	struct rmq	*spare;		/* the deleter, if it was opened for that */
	uint64_t	 order;		/* the number of the request to delete */
	int64_t		 delete_by;
};

void	reply_queue_init(struct reply_queue *q, const struct rmq_config *config, enum reply_queue_type type);
/* Declares the queue in a new session.  Its name has the UUID of an earlier run's queue, or a new one for NULL. */
void	reply_queue_open(struct reply_queue *q, struct rmq *mq, const char *earlier_uuid);
/* Call it for RMQ_READY, RMQ_SUBSCRIBED and RMQ_ANSWERED until the queue is in use. */
void	reply_queue_prepare(struct reply_queue *q, struct rmq *mq, const struct rmq_event *e);
/* Returns true if the queue cannot be used, but another one may do.  It changes the type if needed, with a warning. */
bool	reply_queue_give_up(struct reply_queue *q, const struct rmq *mq);
struct rmq_bytes reply_queue_uuid(const struct reply_queue *q);	/* of its name */

/* These two warn once that replies may be lost.  Call the first after each turn of the session. */
void	reply_queue_watch(struct reply_queue *q, const struct rmq *mq, bool is_reconnecting);
void	reply_queue_vanished(struct reply_queue *q);
/* The remedy for a run that has failed while its quorum queue was unavailable, after a semicolon; or else "". */
const char *reply_queue_outage_advice(const struct reply_queue *q);
/* The session's error, with any cause or remedy that concerns the queue.  It is valid until the next call. */
const char *reply_queue_explain(const struct reply_queue *q, const struct rmq_error *error);

struct rmq_bytes reply_queue_id(struct reply_queue *q, uint64_t line);	/* valid until the next call */
uint64_t reply_queue_line(const struct reply_queue *q, struct rmq_bytes id);	/* 0 if the id is not of this run */
bool	reply_queue_is_earlier_id(const struct reply_queue *q, struct rmq_bytes id);	/* of an earlier run */

/* Begins to delete the queue and to close the session.  If `mq' is NULL, a new session does that. */
void	reply_queue_delete(struct reply_queue *q, struct rmq *mq, const struct rmq_config *config);
void	reply_queue_step(struct reply_queue *q);	/* reads the deleter's events, and clears it at the end */
void	reply_queue_free(struct reply_queue *q);

#endif
