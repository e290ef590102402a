/* SPDX-License-Identifier: MIT */
/* See requests.h. */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "rpc/requests.h"
#include "tool/memory.h"
#include "tool/tool.h"

void
requests_init(struct requests *q, uint64_t window, bool unordered, bool gapless)
{
	*q = (struct requests){ .window = window, .unordered = unordered, .gapless = gapless };
	TAILQ_INIT(&q->waiting);
	TAILQ_INIT(&q->due);
	TAILQ_INIT(&q->printed);
}

bool
requests_may_send(const struct requests *q)
{
	return !q->stopped && q->unanswered < q->window && !memory_is_full(MEMORY_REPLIES, q->held_bytes);
}

struct request *
requests_add(struct requests *q, uint64_t number, struct rmq_bytes line)
{
	struct request *r = calloc(1, sizeof *r + line.len);

	if (r == NULL)
		return NULL;
	r->number = number;
	r->len = line.len;
	memcpy(r->line, line.data, line.len);
	TAILQ_INSERT_TAIL(&q->waiting, r, order);
	LIST_INSERT_HEAD(&q->buckets[number % REQUESTS_BUCKETS], r, bucket);
	q->unanswered++;
	return r;
}

struct request *
requests_find(const struct requests *q, uint64_t number)
{
	struct request *r = q->closed ? NULL : LIST_FIRST(&q->buckets[number % REQUESTS_BUCKETS]);

	while (r != NULL && r->number != number)
		r = LIST_NEXT(r, bucket);
	return r;
}

const struct request *
requests_oldest(const struct requests *q)
{
	return TAILQ_FIRST(&q->waiting);
}

static bool
has_reply(const struct request *r)
{
	return r->state == REQUEST_FAILED || r->state == REQUEST_SUCCEEDED;
}

static size_t
held_size(const struct request *r)
{
	size_t size = r->len + r->reply.properties.len + r->reply.body.len;

	return has_reply(r) ? MAX(size, REQUESTS_MIN_SIZE) : 0;
}

static void
move(struct request *r, struct request_list *from, struct request_list *to)
{
	TAILQ_REMOVE(from, r, order);
	TAILQ_INSERT_TAIL(to, r, order);
}

void
requests_settle(struct requests *q, struct request *r, enum request_state state)
{
	LIST_REMOVE(r, bucket);
	r->state = state;
	q->unanswered--;
	if (state == REQUEST_UNDELIVERED)
		q->undelivered++;
	else
		q->answered++;
	if (has_reply(r))
		q->newest_reply = MAX(q->newest_reply, r->number);
	q->held_bytes += held_size(r);
	if (q->unordered)
		move(r, &q->waiting, &q->due);
	while ((r = TAILQ_FIRST(&q->waiting)) != NULL && r->state != REQUEST_UNANSWERED)
		move(r, &q->waiting, &q->due);
}

void
requests_skip_overtaken(struct requests *q)
{
	struct request *r;

	while ((r = TAILQ_FIRST(&q->waiting)) != NULL && r->number < q->newest_reply)
		requests_settle(q, r, REQUEST_SKIPPED);
}

static int
rank(int status)
{
	switch (status) {
	case EX_OK:
		return 0;
	case EX_FEWER:
		return 1;
	case EX_NOHOST:
	case EX_UNAVAILABLE:
		return 2;
	case EX_TEMPFAIL:
		return 3;
	case EX_IOERR:
		return 5;
	default:
		return 4;
	}
}

static int
graver(int first, int second)
{
	return rank(second) > rank(first) ? second : first;
}

void
requests_stop(struct requests *q, int error)
{
	q->stopped = true;
	q->error = graver(q->error, error);
}

void
requests_close(struct requests *q)
{
	q->stopped = q->closed = true;
	TAILQ_CONCAT(&q->due, &q->waiting, order);
}

/* The next run must send such a line again.  A skipped line is rejected instead, so that the batch can end. */
static bool
leaves_gap(const struct requests *q, const struct request *r)
{
	return q->gapless && (r->state == REQUEST_UNANSWERED || r->state == REQUEST_UNDELIVERED);
}

struct request *
requests_next_due(struct requests *q)
{
	struct request *r;

	while ((r = TAILQ_FIRST(&q->due)) != NULL) {
		move(r, &q->due, &q->printed);
		if (has_reply(r))
			q->last_cookie++;
		if (leaves_gap(q, r))
			q->has_gap = true;
		r->cookie = q->has_gap ? UINT64_MAX : q->last_cookie;
		if (has_reply(r) && !q->has_gap)
			return r;
	}
	return NULL;
}

/* A line whose output is not completely written is rejected, and counts neither as a success nor as a failure. */
static void
count_result(struct requests *q, struct request *r, bool is_written)
{
	r->rejected = true;
	if (!is_written)
		return;
	switch (r->state) {
	case REQUEST_SUCCEEDED:
		r->rejected = false;
		q->succeeded++;
		break;
	case REQUEST_FAILED:
	case REQUEST_SKIPPED:
		q->failed++;
		break;
	case REQUEST_UNANSWERED:
	case REQUEST_UNDELIVERED:
		break;
	}
}

struct request *
requests_next_done(struct requests *q, uint64_t written, bool abandoned)
{
	struct request *r;
	bool is_written;

	if (abandoned)
		requests_next_due(q);
	if ((r = TAILQ_FIRST(&q->printed)) == NULL)
		return NULL;
	is_written = r->cookie <= written;
	if (!is_written && !abandoned)
		return NULL;
	TAILQ_REMOVE(&q->printed, r, order);
	q->held_bytes -= held_size(r);
	count_result(q, r, is_written);
	return r;
}

bool
requests_are_empty(const struct requests *q)
{
	return TAILQ_EMPTY(&q->waiting) && TAILQ_EMPTY(&q->due) && TAILQ_EMPTY(&q->printed);
}

bool
requests_are_done(const struct requests *q)
{
	return q->closed && requests_are_empty(q);
}

int
requests_status(const struct requests *q, uint64_t withheld, bool input_remains)
{
	bool may_still_run = q->unanswered > withheld;
	bool has_unwritten_reply = q->answered > q->succeeded + q->failed;
	bool has_unsent_line = input_remains || q->unanswered > 0 || q->undelivered > 0;

	if (may_still_run || has_unwritten_reply)
		return graver(q->error, EX_TEMPFAIL);
	if (has_unsent_line)
		return graver(q->error, EX_UNAVAILABLE);
	if (q->failed > 0)
		return graver(q->error, EX_FEWER);
	return q->error;
}
