/* SPDX-License-Identifier: MIT */
/*
 * A pool of long-lived handlers.
 *
 * Each request goes to the handler with the fewest in flight.  The requests of one loop iteration are written together,
 * and the answers of a handler with a backlog are read on a timer rather than one by one.
 */
#include <stdlib.h>

#include "loop/loop.h"
#include "process/executable.h"
#include "tool/tool.h"
#include "worker/runner/handler.h"

enum { FDS_PER_HANDLER = 2, BACKLOG = 64, READ_INTERVAL_MS = 1 };

struct resident {
	struct handler_pool	 pool;
	struct handler		*chosen;	/* the handler that has_room() picked for the next request */
	struct handler		 handlers[];
};

#define HANDLERS_FOREACH(h, r) \
	for ((h) = resident_of(r)->handlers; (h) < resident_of(r)->handlers + (r)->config.jobs; (h)++)

static struct resident *
resident_of(struct runner *r)
{
	return (struct resident *)r;
}

static bool
has_room(struct runner *r)
{
	struct handler *h, *best = NULL;
	int64_t now = rmq_now();

	HANDLERS_FOREACH(h, r)
		if ((best == NULL || h->in_flight < best->in_flight) && dialog_has_room(h, now))
			best = h;
	resident_of(r)->chosen = best;
	return best != NULL;
}

static int
start(struct runner *r, const struct runner_request *request)
{
	dialog_send(resident_of(r)->chosen, request);
	return 0;
}

static void
cancel(struct runner *r, int sig, int64_t kill_after_ms)
{
	struct handler *h;

	HANDLERS_FOREACH(h, r)
		if (h->current != NULL)
			handler_terminate(h, REASON_CANCELLED, sig, kill_after_ms);
		else if (h->pool->stopping)
			handler_terminate(h, REASON_CANCELLED, sig, r->config.kill_after_ms);
}

static void
expired(struct runner *r, struct runner_job *job)
{
	struct handler *h;

	HANDLERS_FOREACH(h, r)
		if (h->current == job)
			handler_timed_out(h);
}

static void
exited(struct runner *r, pid_t pid, int wait_status)
{
	struct handler *h;

	HANDLERS_FOREACH(h, r)
		if (h->pid == pid)
			handler_exited(h, wait_status);
}

static void
recall(struct runner *r)
{
	struct handler *h;

	HANDLERS_FOREACH(h, r)
		dialog_recall(h);
}

static bool
stop(struct runner *r)
{
	struct handler *h;
	bool stopped = true;

	resident_of(r)->pool.stopping = true;
	HANDLERS_FOREACH(h, r) {
		handler_stop(h);
		stopped = stopped && h->state == HANDLER_DOWN;
	}
	return stopped;
}

/* True if the handler is quickly working through a backlog.  Its answers are then read on a timer instead of polled. */
static bool
is_streaming(const struct handler *h, int64_t now)
{
	return h->in_flight >= BACKLOG && now - h->current->started <= READ_INTERVAL_MS;
}

/* Writes the handler's requests, and fills in its two descriptors.  Returns its deadline. */
static int64_t
prepare_handler(struct handler *h, struct pollfd *fds, int64_t now)
{
	fds[0] = (struct pollfd){ .fd = -1, .events = POLLIN };
	fds[1] = (struct pollfd){ .fd = -1, .events = POLLOUT };
	if (h->state == HANDLER_DOWN || h->state == HANDLER_TERMINATING)
		return handler_deadline(h);
	duplex_write(&h->duplex);
	if (duplex_unsent(&h->duplex) > 0)
		fds[1].fd = h->duplex.request_fd;
	else if (h->state != HANDLER_UP)
		duplex_shutdown(&h->duplex);
	if ((h->readable = is_streaming(h, now)))
		return now + READ_INTERVAL_MS;
	fds[0].fd = h->duplex.answer_fd;
	return handler_deadline(h);
}

static int64_t
prepare(struct runner *r, struct pollfd *fds)
{
	int64_t now = rmq_now(), deadline = -1;
	struct handler *h;

	HANDLERS_FOREACH(h, r) {
		deadline = loop_earlier(deadline, prepare_handler(h, fds, now));
		fds += FDS_PER_HANDLER;
	}
	return deadline;
}

static void
polled(struct runner *r, const struct pollfd *fds)
{
	struct handler *h;

	HANDLERS_FOREACH(h, r) {
		h->readable |= fds[0].revents != 0;
		fds += FDS_PER_HANDLER;
	}
}

static void
run(struct runner *r, int64_t now)
{
	struct handler *h;

	HANDLERS_FOREACH(h, r)
		handler_run(h, now);
}

static int64_t
ready_at(struct runner *r)
{
	const struct handler *h;
	int64_t when = -1;

	HANDLERS_FOREACH(h, r)
		when = loop_earlier(when, handler_ready_at(h));
	return when;
}

static void
close_handlers(struct runner *r)
{
	struct handler *h;

	HANDLERS_FOREACH(h, r)
		handler_free(h);
}

struct runner *
runner_open_resident(const struct runner_config *config)
{
	static const struct runner_ops ops = { .start = start, .cancel = cancel, .expired = expired, .exited = exited,
	    .has_room = has_room, .recall = recall, .stop = stop, .prepare = prepare, .polled = polled, .run = run,
	    .ready_at = ready_at, .close = close_handlers };
	struct runner *r = backend_open(sizeof(struct resident) + config->jobs * sizeof(struct handler), &ops, config);
	struct handler *h;

	executable_warn(config->argv[0], false);
	r->nfds = FDS_PER_HANDLER * config->jobs;
	r->capacity = DEPTH_MAX * config->jobs;
	HANDLERS_FOREACH(h, r)
		handler_init(h, &resident_of(r)->pool);
	run(r, rmq_now());
	if (r->failure != 0)
		exit(r->failure);
	return r;
}
