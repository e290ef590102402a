/* SPDX-License-Identifier: MIT */
/*
 * consumers - all consumers of a session: their order, their common stop, their settlements and idle checks
 *
 * The session passes on what the broker says about one of them through consumer.h, and then calls consumers_run().
 */
#ifndef RMQ_CONSUMERS_H
#define RMQ_CONSUMERS_H

#include "consumer/consumer.h"

struct consumers;

struct consumers *consumers_new(const struct consumer_host *host);	/* NULL: no memory */
void	consumers_free(struct consumers *all);
bool	consumers_add(struct consumers *all, const struct rmq_consumer *config);	/* false: no memory */
struct consumer *consumers_at(const struct consumers *all, size_t number);	/* NULL if there is no such consumer */
struct consumer *consumers_match(const struct consumers *all, struct rmq_bytes tag, unsigned *serial);
/* Returns the first running consumer of the queue, or NULL. */
struct consumer *consumers_of_queue(const struct consumers *all, const char *queue);
const struct ledger *consumers_ledger(const struct consumers *all);

/* Subscribes all unsubscribed consumers; the channel must be open. */
void	consumers_subscribe(struct consumers *all);
void	consumers_stop(struct consumers *all);
bool	consumers_resume(struct consumers *all);	/* does nothing and returns false before RMQ_STOPPED */
bool	consumers_stopping(const struct consumers *all);	/* whether they are stopping or have stopped */
/* Whether acks and requeues are being held back, so that a count of the queue would miss the requeues. */
bool	consumers_defer(const struct consumers *all);
void	consumers_run(struct consumers *all, enum consumer_turn turn);
int64_t	consumers_deadline(const struct consumers *all, enum consumer_turn turn);

bool	consumers_settle(struct consumers *all, const struct settlement *s);
/* Records that the deliveries up to this tag were requeued by closing their channel. */
void	consumers_released(struct consumers *all, uint64_t through);
/* Whether this channel has acknowledged a message that the session had not acknowledged before. */
bool	consumers_progressed(const struct consumers *all);
int64_t	consumers_settled_at(const struct consumers *all);	/* of the last ack or nack on this channel; 0: none */
int64_t	consumers_changed_at(const struct consumers *all);	/* see rmq_prefetch_changed_at() */
void	consumers_isolate(struct consumers *all, bool on);	/* gives the next subscriptions a prefetch of 1 */
void	consumers_owe_nothing(struct consumers *all);	/* call before closing an idle connection on purpose */
/* Whether the channel may be closed without the broker discarding recent acks; see settler_may_close(). */
bool	consumers_may_close(struct consumers *all, bool linger);

/* Returns the consumer whose queue the refusal names, or else `asked'. On the next channel it subscribes first. */
struct consumer *consumers_refused(struct consumers *all, struct consumer *asked, const struct refusal *r);
void	consumers_limited(struct consumers *all);	/* call when the broker refuses more consumers on a channel */
void	consumers_replies_exceeded(struct consumers *all);	/* call when the broker had too much to write */
void	consumers_reset(struct consumers *all, bool connection_lost);

/* When the next idle check is due.  `active_at' is the time of the last delivery, or when the channel became ready. */
int64_t	consumers_idle_deadline(const struct consumers *all, int64_t active_at);
/* Call in each loop iteration.  Starts an idle check if one is due; if that is not `possible', it is skipped. */
void	consumers_check_idle(struct consumers *all, int64_t now, int64_t due, bool possible);
/* Starts an idle check early to find out the type of a consumer's queue, if that is unknown. */
void	consumers_probe_type(struct consumers *all, size_t number);
enum idle_verdict consumers_inspected(struct consumers *all, const struct inspect_result *r);

#endif
