/* SPDX-License-Identifier: MIT */
/*
 * copies - failed messages leave for the retry queues and the dead-letter queue
 *
 * The worker's own session looks them up before it subscribes, when a refusal
 * requeues nothing.  With --attempts or --delays, it then declares those that
 * are missing.  The outbox connects when the first copy is to be sent.
 *
 * With --dead-letter=broker the state is COPIES_ON, as attempts count, but there is no queue and no outbox.
 */
#ifndef COPIES_H
#define COPIES_H

#include <rmq.h>

#include "settle/outbox.h"
#include "worker/job/tasks.h"
#include "worker/retry/delayed.h"
#include "worker/retry/departures.h"
#include "worker/retry/policy.h"
#include "worker/retry/probe.h"
#include "worker/retry/provision.h"

enum copies_state {
	COPIES_UNKNOWN,
	COPIES_LOOKING,
	COPIES_OFF,		/* the queues are not there, or may not be used */
	COPIES_ON
};

struct retry_count {
	uint64_t	 cookie;
	uint32_t	 messages;
	bool		 unknown;
	bool		 refused;	/* A refusal closes the channel, so the count is not repeated. */
};

struct retry_copies {
	enum copies_state	 state;
	struct outbox		*outbox;	/* NULL before copies_look() */
	struct delayed		 delayed;
	struct provision	 provision;
	struct probe		 probe;		/* of the work queue */
	bool			 declared;	/* by this worker, or it has tried to */
	int64_t			 redeclare_at;	/* at the earliest */
	int64_t			 new_until;	/* until then, the retry queues' TTL may not apply yet */
	const struct rmq_config	*config;
	const char		*queue;
	bool			 classic;	/* the delays have QUEUE.delay.* queues */
	bool			 assumed;	/* this user may not look: the first copy shows whether they exist */
	bool			 dead_assumed;	/* likewise, for the queue of --dead-letter alone */
	char			 missing[512];	/* COPIES_OFF: why */
	bool			 denied;	/* copies failed for lack of permission */
	bool			 login_refused;	/* on the connection for copies */
	bool			 warned_off, warned_quorum, warned_route, warned_key;
	bool			 undelayed;	/* the queue was seen not to delay, despite --retry-type=native */
	size_t			 found;		/* queues so far, with the dead-letter queue */
	size_t			 found_quorum;	/* that, when the lookup turned to classic queues */
	uint64_t		 cookie;	/* of the last lookup */
	struct retry_count	 counts[POLICY_DELAYS];	/* of the retry queues, after copies_recount() */
	bool			 count_unknown;	/* likewise, for any of them or `dead' */
	struct retry_count	 dead;		/* likewise, if they were verified */
	uint32_t		 dead_at_start;	/* UINT32_MAX: unknown */
	struct departures	 departures;
	int64_t			 warn_at;	/* of a missing connection; 0: none is awaited */
};

void	copies_look(struct retry_copies *c, struct rmq *mq, const struct rmq_config *config, const char *queue);
void	copies_do_without(struct retry_copies *c, const struct rmq_config *config, const char *queue);	/* instead */
void	copies_answered(struct retry_copies *c, struct rmq *mq, const struct rmq_event *e);	/* for every answer */
bool	copies_provide(struct retry_copies *c, struct rmq *mq);	/* at every turn; true: a declaration has ended */
/* The exit status if the worker was told to count attempts, and cannot until somebody intervenes; else 0. */
int	copies_refusal(const struct retry_copies *c);
void	copies_warn_refusal(const struct retry_copies *c, const char *ending);
void	copies_look_again(struct retry_copies *c, struct rmq *mq);	/* after a refusal */
enum probe_answer copies_dead_route(const struct retry_copies *c);	/* do the queue's dead letters join ours? */
const char *copies_remedy(const struct retry_copies *c);	/* for COPIES_OFF */
void	copies_warn_off(struct retry_copies *c);	/* once, if that is the state */
/* Once, if the task's queue has a delivery limit that leads nowhere known.  `counts': this requeue uses it up. */
void	copies_warn_route(const struct task *t, bool counts);
void	copies_warn_past_limit(const struct task *t);	/* instead of that, if a requeued job has outlived the limit */
void	copies_recount(struct retry_copies *c, struct rmq *mq, bool verify);	/* while no delivery is unsettled */
int64_t	copies_waiting(const struct retry_copies *c);	/* in the retry queues, by that count */
void	copies_delivered(struct retry_copies *c, const struct rmq_delivery *d);	/* a retry lowers it */
int64_t	copies_dead_lettered(const struct retry_copies *c);	/* missing jobs that seem to be in QUEUE.dead */
void	copies_warn_waiting(const struct retry_copies *c);	/* of those, which --until-empty leaves */
void	copies_warn_given_up(const struct retry_copies *c);	/* says where the jobs are that nobody will retry */
bool	copies_target(const struct retry_copies *c, int64_t delay, char name[POLICY_NAME]);	/* as retry_name() */
/* Names the i-th quorum retry queue that is in use, or returns false if there are no more. */
bool	copies_name_quorum_queue(const struct retry_copies *c, size_t i, char name[POLICY_NAME]);
void	copies_retract(struct retry_copies *c, const char *why);	/* a copy found the queues unusable */
bool	copies_postponed(const struct retry_copies *c);	/* declaring them met a limit or an outage of the broker */
/* `missing' is NULL after that.  Returns false if this worker may not declare them, or has just failed to. */
bool	copies_redeclare(struct retry_copies *c, const struct rmq *mq, const char *missing);
/* False: it can never be sent as it is; else t->outgoing is NULL as long as there is no room for it. */
bool	copies_send(struct retry_copies *, struct rmq *from, struct task *, struct rmq_error *);

#endif
