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
struct consumer *consumers_at(const struct consumers *all, size_t number);	/* NULL: there is none */
struct consumer *consumers_match(const struct consumers *all, struct rmq_bytes tag, unsigned *serial);
struct consumer *consumers_of_queue(const struct consumers *all, const char *queue);	/* the first running one */
const struct ledger *consumers_ledger(const struct consumers *all);

void	consumers_subscribe(struct consumers *all);	/* those that are idle; the channel must be open */
void	consumers_stop(struct consumers *all);
bool	consumers_resume(struct consumers *all);	/* false: RMQ_STOPPED was not reported yet */
bool	consumers_stopping(const struct consumers *all);	/* or stopped */
bool	consumers_defer(const struct consumers *all);	/* settlements, so a count would miss the requeues */
void	consumers_run(struct consumers *all, enum consumer_turn turn);
int64_t	consumers_deadline(const struct consumers *all, enum consumer_turn turn);

bool	consumers_settle(struct consumers *all, const struct settlement *s);
void	consumers_released(struct consumers *all, uint64_t through);	/* by closing their channel */
bool	consumers_have_settled(const struct consumers *all);		/* anything, on this channel */
bool	consumers_may_close(struct consumers *all, bool linger);	/* see settler_may_close() */

/* The one that a refusal of `asked' is about.  On the next channel it subscribes first. */
struct consumer *consumers_refused(struct consumers *all, struct consumer *asked, const struct refusal *r);
void	consumers_limited(struct consumers *all);	/* the broker allows no further subscription on a channel */
void	consumers_reset(struct consumers *all, bool connection_lost);

/* `active_at': the last delivery, or when the channel became ready. */
int64_t	consumers_idle_deadline(const struct consumers *all, int64_t active_at);
/* At every turn.  A check that is due but not `possible' is skipped. */
void	consumers_check_idle(struct consumers *all, int64_t now, int64_t due, bool possible);
void	consumers_probe_type(struct consumers *all, size_t number);	/* if unknown, by an early idle check */
enum idle_verdict consumers_inspected(struct consumers *all, const struct inspect_result *r);

#endif
