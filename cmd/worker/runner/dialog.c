/* SPDX-License-Identifier: MIT */
/* The requests in flight to one handler, and its answers. */
#include <inttypes.h>
#include <stdio.h>

#include "tool/tool.h"
#include "worker/runner/handler.h"
#include "worker/runner/protocol.h"

enum { MAX_UNSENT = 64 * 1024, MAX_QUOTED = 60 };	/* bytes */

bool
dialog_has_room(const struct handler *h, int64_t now)
{
	const struct runner_config *config = &h->pool->runner.config;

	if (h->state != HANDLER_UP || (config->recycle > 0 && h->answered + (int64_t)h->in_flight >= config->recycle))
		return false;
	if (h->current == NULL)
		return true;
	return config->send_ahead && h->in_flight < depth_limit(&h->depth, now) &&
	    duplex_unsent(&h->duplex) < MAX_UNSENT;
}

static void
begin_next(struct handler *h)
{
	if ((h->current = TAILQ_FIRST(&h->ahead)) == NULL)
		return;
	TAILQ_REMOVE(&h->ahead, h->current, link);
	backend_activate(&h->pool->runner, h->current, h->pid);
}

void
dialog_send(struct handler *h, const struct runner_request *request)
{
	struct runner_job *job = backend_job(request);

	job->id = ++h->pool->last_id;
	job->offset = duplex_end(&h->duplex);
	job->publishes_output = request->publishes_output;
	job->wants_reply = request->wants_reply;
	tool_require_memory(protocol_request(job->id, &request->message, &h->duplex.out));
	TAILQ_INSERT_TAIL(&h->ahead, job, link);
	h->in_flight++;
	h->recalled = false;
	if (h->current == NULL)
		begin_next(h);
}

static void
finish_current(struct handler *h, const struct protocol_answer *answer, int64_t now)
{
	struct runner_job *job = h->current;

	job->text = answer->text;
	job->requested_ms = answer->after_ms;
	depth_answered(&h->depth, now - job->started, now);
	backend_finish(&h->pool->runner, job, (struct result){ .kind = RESULT_ANSWERED, .code = answer->status });
	h->in_flight--;
	h->answered++;
	h->backoff_ms = 0;
	h->has_read = h->pool->has_started = h->pool->suppress_hint = true;
	begin_next(h);
}

/* Handles a complete or partial answer line.  Returns NULL, or what is wrong with the line. */
static const char *
take_line(struct handler *h, struct rmq_bytes line, bool complete, int64_t now)
{
	static char text[80];
	bool is_reply = h->current != NULL && h->current->wants_reply;
	bool is_published = h->current != NULL && h->current->publishes_output;
	size_t limit = is_published ? PROTOCOL_MAX_REPLY : PROTOCOL_MAX_ANSWER;
	struct protocol_answer answer;
	const char *wrong;

	if (line.len > limit) {
		snprintf(text, sizeof text, "the line is longer than %zu MiB", limit >> 20);
		return text;
	}
	if (!complete)
		return NULL;
	if (h->current == NULL || h->current->offset >= h->duplex.written)
		return "no request is waiting for an answer";
	if ((wrong = protocol_parse(line, is_reply, &answer)) != NULL)
		return wrong;
	if (answer.id != h->current->id) {
		rmq_buffer_free(&answer.text);
		snprintf(text, sizeof text, "expected ID %" PRIu64 " (answer each request once, in order)",
		    h->current->id);
		return text;
	}
	finish_current(h, &answer, now);
	return NULL;
}

bool
dialog_receive(struct handler *h, char *complaint, size_t size)
{
	int64_t now = rmq_now();
	struct rmq_bytes line;
	const char *wrong;
	bool complete;

	do {
		complete = duplex_line(&h->duplex, &line);
		wrong = take_line(h, line, complete, now);
	} while (complete && wrong == NULL);
	if (wrong != NULL)
		snprintf(complaint, size, "bad answer '%.*s%s': %s", line.len > MAX_QUOTED ? MAX_QUOTED : (int)line.len,
		    (const char *)line.data, line.len > MAX_QUOTED ? "..." : "", wrong);
	return wrong == NULL;
}

static void
return_from(struct handler *h, struct runner_job *job)
{
	for (struct runner_job *following; job != NULL; job = following) {
		following = TAILQ_NEXT(job, link);
		TAILQ_REMOVE(&h->ahead, job, link);
		backend_return(&h->pool->runner, job);
		h->in_flight--;
	}
}

void
dialog_recall(struct handler *h)
{
	struct runner_job *job = TAILQ_FIRST(&h->ahead);
	uint64_t unsent;

	if (job == NULL || h->recalled)
		return;
	h->recalled = true;
	unsent = duplex_unsend(&h->duplex);
	while (job != NULL && job->offset < unsent)
		job = TAILQ_NEXT(job, link);
	if (job != NULL)
		duplex_truncate(&h->duplex, job->offset);
	return_from(h, job);
	duplex_write(&h->duplex);	/* writes again the requests that were taken out of the pipe but still stand */
}

void
dialog_abort(struct handler *h, struct result result)
{
	if (h->current == NULL)
		return;
	backend_finish(&h->pool->runner, h->current, result);
	h->current = NULL;
	h->in_flight--;
	return_from(h, TAILQ_FIRST(&h->ahead));
}
