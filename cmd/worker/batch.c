/* SPDX-License-Identifier: MIT */
/* See worker/batch.h. */
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <rmq_probe.h>

#include "loop/loop.h"
#include "process/job.h"
#include "tool/tool.h"
#include "worker/batch.h"
#include "worker/input_options.h"
#include "worker/run.h"
#include "worker/runner/protocol.h"
#include "worker/turns.h"

static struct task *
first_batch(const struct worker *w, int64_t now, int64_t *when)
{
	bool may_grow = !w->batch_supply.exhausted && !counters_at_limit(&w->counters);

	return schedule_batch(&w->schedule, (size_t)turns_options.batch, may_grow ? turns_options.batch_wait : 0, now,
	    when);
}

struct task *
batch_next(const struct worker *w)
{
	int64_t now = rmq_now(), when;
	struct task *t = first_batch(w, now, &when);

	return when == now ? t : NULL;
}

/* Returns when to count the queues for a batch that is due at `start'; -1: never. */
static int64_t
count_time(const struct worker *w, int64_t start, int64_t now)
{
	if (w->finish.mode != FINISH_WHEN_EMPTY || turns_options.batch_wait_given || start <= now || !w->link.up ||
	    shutdown_requested(&w->shutdown))
		return -1;
	return empty_time(&w->batch_supply.counts, link_active_at(w->mq, w->counters.active_at));
}

int64_t
batch_time(const struct worker *w)
{
	int64_t now = rmq_now(), start;

	first_batch(w, now, &start);
	return loop_earlier(start, count_time(w, start, now));
}

void
batch_delivered(struct worker *w)
{
	empty_found(&w->batch_supply.counts);
	w->batch_supply.exhausted = false;
}

void
batch_count_queues(struct worker *w, int64_t now)
{
	const struct worker_queue *q;
	int64_t start, when;

	if (turns_options.batch == 0)
		return;
	first_batch(w, now, &start);
	if ((when = count_time(w, start, now)) != -1 && when <= now)
		QUEUES_FOREACH(q, w)
			empty_asked(&w->batch_supply.counts, rmq_look_at_queue(w->mq, q->name));
}

void
batch_answered(struct worker *w, const struct rmq_event *e)
{
	struct batch_supply *s = &w->batch_supply;

	if (s->counts.waiting > 0 && e->cookie - s->counts.first_cookie < w->nqueues)
		s->exhausted = empty_answered(&s->counts, e->count == RMQ_COUNT_EXACT && e->messages == 0);
}

static char
delimiter(void)
{
	return work_input_options.batch_format == BATCH_NUL ? '\0' : '\n';
}

/* Warns, once in a run, if a body of this batch has the delimiter before its last byte. */
static void
warn_of_delimiter(const struct task *first)
{
	static bool warned;

	if (work_input_options.batch_format == BATCH_ENVELOPES)
		return;
	for (const struct task *t = first; t != NULL && !warned; t = t->joined) {
		struct rmq_bytes body = t->delivery.body;

		if ((warned = body.len > 1 && memchr(body.data, delimiter(), body.len - 1) != NULL))
			tool_warn("warning: %s contains a %s, so the command reads it as several records; use %s",
			    task_called(t), delimiter() ? "newline" : "NUL", delimiter() ? "-0 or -J" : "-J");
	}
}

static bool
add_record(struct worker *w, const struct task *t, struct rmq_buffer *input)
{
	const struct rmq_bytes body = t->delivery.body;
	const char end = delimiter();
	struct environ_source message;
	struct rmq_properties p;
	struct rmq_error error;

	if (work_input_options.batch_format == BATCH_ENVELOPES) {
		if (!rmq_decode_properties(w->mq, &t->delivery, &p, &error))
			return false;
		message = run_message(w, t, &t->delivery, &p);
		return protocol_envelope(&message, input) && rmq_buffer_add(input, &end, 1);
	}
	return rmq_buffer_add(input, body.data, body.len) && rmq_buffer_add(input, &end, 1);
}

/* Writes the batch in pieces, so that it is never in a buffer as a whole.  Returns false with errno set. */
static bool
write_input(struct worker *w, struct task *leader, int file)
{
	enum { PIECE_SIZE = 64 * 1024 };
	struct rmq_buffer piece = { 0 };
	size_t offset = 0;
	bool ok = true;

	for (const struct task *t = leader; ok && t != NULL; t = t->joined) {
		if (!add_record(w, t, &piece))
			tool_fail(EX_OSERR, "cannot run %s: out of memory", w->command[0]);
		if (piece.len < PIECE_SIZE && t->joined != NULL)
			continue;
		task_set_input_size(leader, offset + piece.len);
		ok = job_write_input(file, (struct rmq_bytes){ piece.len, piece.data }, offset);
		offset += piece.len;
		piece.len = 0;
	}
	rmq_buffer_free(&piece);
	return ok;
}

/* Who has the command, or NULL: the first one, and all others, may turn out to be done already. */
static struct task *
gather(struct worker *w, struct task *first)
{
	struct task *following, *leader = NULL, *last = NULL;
	int64_t room = first->alone ? 1 : turns_options.batch;
	struct rmq_properties p;

	for (struct task *t = first; t != NULL && room > 0; t = following) {
		following = t->alone ? NULL : schedule_batch_candidate(t);
		if (!run_look(w, t, &t->delivery, &p))
			continue;
		if (leader == NULL)
			leader = t;
		else
			schedule_join(&w->schedule, last, t);
		last = t;
		room--;
	}
	return leader;
}

void
batch_run(struct worker *w, struct task *first)
{
	struct task *t = gather(w, first);
	int file;

	if (t == NULL)
		return;
	warn_of_delimiter(t);
	file = job_nameless_file();
	if (file != -1 && write_input(w, t, file))
		run_batch(w, t, file);
	else
		run_fail_batch(w, t, errno);
	if (file != -1)
		close(file);
}
