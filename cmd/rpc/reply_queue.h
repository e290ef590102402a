/* SPDX-License-Identifier: MIT */
/*
 * reply_queue - the durable queue for the replies of one run of rpc-call -l, and the run's correlation-ids
 *
 * The queue keeps replies while the caller reconnects.  It expires if a run cannot delete it.  While the node of a
 * classic queue is down, servers drop their replies.  A quorum queue survives that, but uses up one of the broker's
 * atoms until its restart, so it is the default only with several hosts.
 */
#ifndef RPC_REPLY_QUEUE_H
#define RPC_REPLY_QUEUE_H

#include <rmq.h>

enum reply_queue_type { REPLY_QUEUE_DEFAULT = -1, REPLY_QUEUE_CLASSIC, REPLY_QUEUE_QUORUM };
extern const char *const reply_queue_types[];	/* their names, for opt_choice */

struct reply_queue {
	enum reply_queue_type type;	/* REPLY_QUEUE_DEFAULT: that of the virtual host */
	char		 name[64];
	char		 trouble[192];	/* why replies may be lost, with the remedy; or "" */
	char		 id[64];	/* the last correlation-id: the run's UUID, a dot and a line number */
	size_t		 prefix_len;	/* up to that number */
	struct rmq	*deleter;	/* the session that is deleting the queue, or NULL */
	struct rmq	*spare;		/* the deleter, if it was opened for that */
	uint64_t	 order;		/* the number of the request to delete */
	int64_t		 delete_by;
};

/* Declares the queue, and consumes it. */
void	reply_queue_open(struct reply_queue *q, struct rmq *mq, const struct rmq_config *config,
	    enum reply_queue_type type);
/* These two warn once that replies may be lost.  Call the first repeatedly while the session reconnects. */
void	reply_queue_check_node(struct reply_queue *q, const struct rmq *mq);
void	reply_queue_vanished(struct reply_queue *q);
/* The session's error, with any cause or remedy that concerns the queue.  It is valid until the next call. */
const char *reply_queue_explain(const struct reply_queue *q, const struct rmq_error *error, bool was_up);
struct rmq_bytes reply_queue_id(struct reply_queue *q, uint64_t line);	/* valid until the next call */
uint64_t reply_queue_line(const struct reply_queue *q, struct rmq_bytes id);	/* 0 if the id is not of this run */
/* Begins to delete the queue and to close the session.  If `mq' is NULL, a new session does that. */
void	reply_queue_delete(struct reply_queue *q, struct rmq *mq, const struct rmq_config *config);
void	reply_queue_step(struct reply_queue *q);	/* reads the deleter's events, and clears it at the end */
void	reply_queue_free(struct reply_queue *q);

#endif
