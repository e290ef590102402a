/* SPDX-License-Identifier: MIT */
/*
 * policy - what becomes of a message whose command failed
 *
 * The pause before the next attempt is the first of --delays, then the
 * second, and the last one again and again.  Short ones are spent in the
 * worker, for longer ones the message goes to a queue of its own for each
 * delay, QUEUE.retry.5s, which gives it back to QUEUE when the time is over.
 * After the last attempt it goes to QUEUE.dead, or where --dead-letter says.  With --retry-type=native the
 * message is rejected, and QUEUE itself keeps it from being delivered again for
 * a while: the first delay times the number of failures, the last delay at most.
 * https://www.rabbitmq.com/docs/quorum-queues#delayed-retry
 *
 * Where these queues do not exist, a message rests in the worker and goes
 * back: one second at first, twice as long after each further failure, a
 * minute at most.  The process remembers the last POLICY_REMEMBERED messages
 * that have failed.
 */
#ifndef POLICY_H
#define POLICY_H

#include <rmq.h>

#include "message/retry_name.h"
#include "tool/opt.h"

enum {
	POLICY_REMEMBERED = 8192,
	POLICY_DELAYS = 32,
	POLICY_NAME = 256,	/* of a queue, with its NUL */
	POLICY_DEAD = RETRY_NAME_DEAD,	/* no delay: QUEUE.dead */
	POLICY_NO_DELAY = 0,		/* the work queue itself */
	POLICY_EXCUSES = 3,		/* of one message, by a failing health check */
	POLICY_HALT_MAX = 1000,
	POLICY_LATER_MAX = 1000,	/* times that a message is put off */
	POLICY_ATTEMPTS_MAX = 1000000
};

extern const struct opt opt_policy[];

enum { ON_LOST_FINISH, ON_LOST_KILL };
enum { RETRY_DEFAULT = -1, RETRY_QUORUM, RETRY_CLASSIC, RETRY_NATIVE };	/* the default follows existing queues */
enum dead_letter { DEAD_OWN_QUEUE, DEAD_NAMED_QUEUE, DEAD_BROKER };

struct policy_options {
	int64_t	 attempts;
	int64_t	 delays[POLICY_DELAYS];		/* ms */
	size_t	 ndelays;
	int64_t	 hold;				/* the longest delay that is spent in the worker, ms */
	int64_t	 halt_after;			/* different messages that fail in a row, 0: pause instead */
	int64_t	 job_timeout, kill_after;	/* ms; job_timeout 0: none */
	char	*health_check;			/* NULL: none */
	int	 on_lost;
	int	 retry_type;			/* who delays failed messages */
	enum dead_letter dead_letter;
	const char *dead_queue;			/* of DEAD_NAMED_QUEUE; else NULL */
	bool	 setup;
};
extern struct policy_options policy_options;

void	policy_check(bool counts_jobs);	/* exits with 64 at a conflict; `counts_jobs': --count or --max-jobs */
/* --attempts, --delays or --dead-letter is given, so the worker must count attempts, and declares what that needs. */
bool	policy_wants_queues(void);
bool	policy_rejects(void);	/* --dead-letter=broker */
bool	policy_dead_name(const char *queue, char name[POLICY_NAME]);	/* as retry_name() */
bool	policy_is_given(void);	/* by an option that needs retry queues */
/* The pause after this attempt, the first is 1; POLICY_DEAD: it was the last. */
int64_t	policy_delay(unsigned attempt);
/* The pause when its command has said "later" so many times, the first is 1; one that failed messages have, too. */
int64_t	policy_later(unsigned times);
int64_t	policy_backoff(unsigned earlier);	/* ms before a requeue, after so many earlier backoffs */
bool	policy_held(int64_t delay);
/* The i-th delay that has a queue; POLICY_DEAD: there are no more. */
int64_t	policy_queued_delay(size_t i);
int64_t	policy_exit_delay(void);	/* for a retry that cannot wait in the worker: the first of those, or none */
bool	policy_native(void);	/* the queue delays failed messages by itself */
int64_t	policy_native_delay(unsigned failures);
unsigned policy_native_limit(void);	/* the delivery count at which a message is dead without another job */
int64_t	policy_longest_delay(void);	/* that a message spends in the broker; 0: none */
bool	policy_quorum_works(const struct rmq *mq);	/* false if the broker is known to ignore their TTL */
bool	policy_native_works(const struct rmq *);	/* with this broker; else it is told why not */

struct policy_entry {
	uint64_t	 message;
	unsigned	 backoffs, overdue;	/* how often it had policy_backoff(), and a consumer timeout */
	unsigned	 rejected_attempt, excuses;
	unsigned	 attempts, postponements;	/* used so far; only with --dead-letter=broker */
	int64_t		 failed_at, offered_at, delayed_until;
};

struct policy {
	struct policy_entry entries[POLICY_REMEMBERED];	/* a ring */
	size_t		 count;		/* of all that were ever added */
	void		*index;		/* see tsearch(3) */
};

/* What a message is known by: its id, or, as a tag is new at each delivery, what it says and where it was sent. */
uint64_t policy_name(const struct rmq_delivery *, const struct rmq_properties *);
/* What it says and where it was sent, together with its id, reply-to and correlation-id; never 0. */
uint64_t policy_content(const struct rmq_delivery *, const struct rmq_properties *);
struct policy_entry *policy_note(struct policy *policy, uint64_t message);	/* adds it if necessary */
struct policy_entry policy_recall(const struct policy *policy, uint64_t message);	/* all zero if it is unknown */
void	 policy_succeeded(struct policy *, uint64_t message);
int64_t	 policy_undelayed_ms(void);	/* a native retry that is back sooner than this has not been delayed */
/* With --retry-type=native: notes that this attempt was rejected for the queue to delay it. */
void	 policy_rejected(struct policy *policy, uint64_t message, unsigned attempt, int64_t now);
/* That attempt, if the message is back too soon to have been delayed; else 0. */
unsigned policy_undelayed(struct policy *policy, uint64_t message, int64_t now);

#endif
