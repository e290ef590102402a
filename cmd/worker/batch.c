/* SPDX-License-Identifier: MIT */
/* See worker/batch.h. */
#include <string.h>

#include "tool/tool.h"
#include "worker/batch.h"
#include "worker/input_options.h"
#include "worker/run.h"
#include "worker/runner/protocol.h"
#include "worker/turns.h"

struct task *
batch_next(const struct worker *w)
{
	int64_t now = rmq_now(), when;
	struct task *t;

	t = schedule_batch(&w->schedule, (size_t)turns_options.batch, turns_options.batch_wait, now, &when);
	return when == now ? t : NULL;
}

int64_t
batch_time(const struct worker *w)
{
	int64_t when;

	schedule_batch(&w->schedule, (size_t)turns_options.batch, turns_options.batch_wait, rmq_now(), &when);
	return when;
}

static char
delimiter(void)
{
	return work_input_options.batch_format == BATCH_NUL ? '\0' : '\n';
}

void
batch_warn_of_delimiter(const struct task *first)
{
	static bool warned;

	if (turns_options.batch == 0 || work_input_options.batch_format == BATCH_ENVELOPES)
		return;
	for (const struct task *t = first; t != NULL && !warned; t = t->joined) {
		struct rmq_bytes body = t->delivery.body;

		if ((warned = body.len > 1 && memchr(body.data, delimiter(), body.len - 1) != NULL))
			tool_warn("warning: %s contains a %s, so the command reads it as several records; use %s",
			    task_called(t), delimiter() ? "newline" : "NUL", delimiter() ? "-0 or -J" : "-J");
	}
}

static bool
add_record(struct environ_source message, struct rmq_buffer *input)
{
	const struct rmq_bytes body = message.delivery->body;
	const char end = delimiter();

	if (work_input_options.batch_format == BATCH_ENVELOPES)
		return protocol_envelope(&message, input) && rmq_buffer_add(input, &end, 1);
	return rmq_buffer_add(input, body.data, body.len) && rmq_buffer_add(input, &end, 1);
}

static bool
add(struct worker *w, struct task *t, struct rmq_buffer *input)
{
	struct rmq_properties p;

	if (!run_look(w, t, &t->delivery, &p))
		return false;
	if (!add_record(run_message(w, t, &t->delivery, &p), input))
		tool_fail(EX_OSERR, "cannot run %s: out of memory", w->command[0]);
	return true;
}

/* Who has the command, or NULL: the first one, and all others, may turn out to be done already. */
static struct task *
gather(struct worker *w, struct task *first, struct rmq_buffer *input)
{
	struct task *following, *leader = NULL, *last = NULL;
	int64_t room = first->alone ? 1 : turns_options.batch;

	for (struct task *t = first; t != NULL && room > 0; t = following) {
		following = t->alone ? NULL : schedule_batch_candidate(t);
		if (!add(w, t, input))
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
	struct rmq_buffer input = { 0 };
	struct task *t = gather(w, first, &input);

	if (tool_has_terminal())
		batch_warn_of_delimiter(t);
	if (t != NULL)
		run_launch(w, t, &(struct environ_source){ .queue = t->queue->name, .connection = w->connection,
		    .broker = w->broker }, (struct rmq_bytes){ input.len, input.data });
	rmq_buffer_free(&input);
}
