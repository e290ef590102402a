/* SPDX-License-Identifier: MIT */
/*
 * The runner without a command.  It simulates a second of work for each dot in the body, as in
 * https://www.rabbitmq.com/tutorials/tutorial-two-python
 */
#include <string.h>

#include "worker/runner/backend.h"

enum { DOT_MS = 1000 };

static void
chat(const struct runner *r, const char *text, struct rmq_bytes body)
{
	struct output *out = r->config.chat;

	if (out == NULL)
		return;
	output_add(out, text, strlen(text));
	output_show(out, body.data, body.len);
	output_add(out, "\n", 1);
	output_end(out, 0);
}

static int
start(struct runner *r, const struct runner_request *request)
{
	struct runner_job *job = backend_job(request);
	const char *text = request->input.data;
	int64_t dots = 0;

	for (size_t i = 0; i < request->input.len; i++)
		dots += text[i] == '.';
	chat(r, " [x] Received ", request->input);
	backend_activate(r, job, 0);
	job->deadline = job->started + dots * DOT_MS;
	return 0;
}

static void
cancel(struct runner *r, int sig, int64_t kill_after_ms)
{
	(void)kill_after_ms;
	while (!TAILQ_EMPTY(&r->active))
		backend_finish(r, TAILQ_FIRST(&r->active), (struct result){ RESULT_SIGNALED, sig, REASON_CANCELLED });
}

static void
expired(struct runner *r, struct runner_job *job)
{
	chat(r, " [x] Done", rmq_bytes(""));
	backend_finish(r, job, (struct result){ .kind = RESULT_ANSWERED });
}

struct runner *
runner_open_pretend(const struct runner_config *config)
{
	static const struct runner_ops ops = { .start = start, .cancel = cancel, .expired = expired };

	return backend_open(sizeof(struct runner), &ops, config);
}
