/* SPDX-License-Identifier: MIT */
/*
 * order - asking a broker for one thing after the other
 *
 * A command is done once: it opens a session, gives its orders, waits for the
 * answer to each, and says goodbye.  The broker gives a refusal as an answer;
 * what ends the session is told by order_close().
 */
#ifndef ORDER_H
#define ORDER_H

#include <stdint.h>

#include <rmq_probe.h>

#include "loop/link.h"
#include "tool/opt.h"

struct order_session {
	struct rmq	*mq;
	struct rmq_config config;	/* as the user gave it */
	const char	*kind;		/* what it is about: "queue" */
	bool		 connected;
	int64_t		 limit;		/* ms, of -W or else the command's own */
	int64_t		 deadline;	/* of -W; negative: there was none */
	bool		 late;		/* an answer did not come in time */
	bool		 succeeded;	/* the work is done, so a failure of the session no longer counts */
	bool		 reports_loss;	/* warn when the connection is lost */
	bool		 skips_missing;	/* order_stat() passes over what is not there */
};

/* limit: ms to be connected, and for each answer, if the user does not say otherwise. */
void	order_open(struct order_session *, const char *kind, int64_t limit);
/* Its two halves, for a command that connects only on demand.  Each copy of a prepared session can connect once. */
void	order_prepare(struct order_session *s, const char *kind, int64_t limit);
void	order_connect(struct order_session *s);
void	order_connect_quietly(struct order_session *s);	/* without the notice that it takes long */
/* What the last order brought; false: the session failed, or there was no answer in time. */
bool	order_answer(struct order_session *, struct rmq_event *);
/*
 * Gives the order `ask', such as rmq_count_queue(), and repeats it while the count is unknown or the queue is down.
 * Returns as order_answer() does.  At the time limit the answer is the last one, for order_refused(); s->late then
 * tells whether a repeated order is outstanding.
 */
bool	order_count(struct order_session *s, const char *name, rmq_order *ask,
	    struct rmq_event *e);
/* Says "cannot VERB KIND 'NAME'", for want of an answer; `status', but EX_OK if the session failed. */
int	order_unanswered(struct order_session *, const char *verb, const char *name, int status);
/* Says "cannot VERB KIND 'NAME'" and why; the exit status. */
int	order_refused(struct order_session *, const char *verb, const char *name, const struct rmq_event *);
/*
 * Says that there is nothing to delete by this name, which looks like a glob; returns the exit status.  `options' are
 * those of the deletion, each after a space.
 */
int	order_refuse_pattern(const struct order_session *s, const char *name, const char *options);
/* The last order's answer as an exit status; says what is wrong, as the two above do. */
int	order_done(struct order_session *, const char *verb, const char *name);
/* Looks at each, and prints those that are there; the exit status tells of the first that is not. */
int	order_stat(struct order_session *, char **names, rmq_order *look,
	    void (*print)(const char *name, const struct rmq_event *));
/* The next event of this type; false: the session failed, or the time (rmq_now(); negative: none) is over. */
bool	order_await(struct order_session *, enum rmq_event_type, int64_t deadline, struct rmq_event *);
/* Does nothing but stay connected; false as above. */
bool	order_pause(struct order_session *, int64_t ms, int64_t deadline);
/* Tells why the session failed, if it did; frees it.  The exit status: `status' unless it is EX_OK. */
int	order_close(struct order_session *, int status);

/* -W, whose default each program tells. */
extern int64_t order_timeout;
int64_t	order_deadline(void);		/* that far from now; negative without -W */
#define ORDER_TIME_OPTIONS(about) \
	{ .help = "Time" }, \
	{ 'W', "timeout", "SECS", opt_seconds, &order_timeout, about, \
	    .min = 1, .max = INT64_MAX / 2, .common = true }, \
	{ 0 }

/* bind and unbind, with the arguments of these options, --arg and --match: the exit status. */
extern const struct opt order_binding_options[];
/* The destination's queue or exchange is set; `source' is an exchange and perhaps a routing key. */
int	order_bind(struct rmq_binding destination, char **source);
int	order_unbind(struct rmq_binding destination, char **source);

#endif
