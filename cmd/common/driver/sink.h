/* SPDX-License-Identifier: MIT */
/*
 * sink - what the driver asks of a program that takes its deliveries
 *
 * The operations stand in the order of one turn.  Each gets the program's state.  An optional one may be NULL.
 */
#ifndef DRIVER_SINK_H
#define DRIVER_SINK_H

#include <poll.h>

#include <rmq.h>

enum { SINK_MAX_FDS = 257 };

/* What a sink adds to the driver's poll.  It begins with one descriptor, which is -1 until the sink sets it. */
struct sink_poll {
	struct pollfd	 fds[SINK_MAX_FDS];
	size_t		 nfds;
	struct rmq	*session;	/* may be NULL */
};

/* What the scan must know to ask for the next page. */
struct sink_load {
	uint64_t	 in_flight;	/* deliveries that are neither settled nor held for good */
	bool		 counting;	/* the sink awaits a count of its own, so the scan must not ask for one */
};

struct sink_ops {
	void	(*begin)(void *sink, const struct sink_poll *polled);
	/* Optional: whether deliveries must wait in the session.  Other events still come, as they are ahead. */
	bool	(*is_full)(void *sink);
	void	(*deliver)(void *sink, const struct rmq_delivery *d);
	/* Any other event, unless it is meant only for the scan.  `words' are those of link_event(). */
	void	(*event)(void *sink, const struct rmq_event *e, const char *words);
	struct sink_load (*work)(void *sink);
	/* The run cannot go on, and the driver is about to stop it.  `line' says why. */
	void	(*fail)(void *sink, int status, const char *line);
	/* Optional: when the run times out, or -1.  The default is the end of --timeout. */
	int64_t	(*time_limit)(const void *sink);
	void	(*time_out)(void *sink);	/* optional: the driver is about to stop the run for that limit */
	/* Optional: called once, whoever stops the run.  Returns when to cancel the consumers; -1: at once. */
	int64_t	(*stop)(void *sink);
	/* Optional: settles what is due.  Returns true if no delivery awaits its outcome, so the rest may go back. */
	bool	(*settle)(void *sink);
	void	(*close)(void *sink);		/* optional: all is settled, and the driver closes its session */
	bool	(*is_flushed)(const void *sink);	/* optional: whether the run may end, once that session has */
	int64_t	(*prepare)(void *sink, struct sink_poll *poll);		/* returns the poll's deadline, or -1 */
};

#endif
