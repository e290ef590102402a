/* SPDX-License-Identifier: MIT */
/* See pipeline.h. */
#include <sys/stat.h>

#include <string.h>
#include <unistd.h>

#include "tool/tool.h"
#include "worker/outcome/forward.h"
#include "worker/output_options.h"
#include "worker/pipeline.h"
#include "worker/turns.h"

struct pipeline_options pipeline_options;

bool
pipeline_forwards(void)
{
	return pipeline_options.whole != NULL || pipeline_options.lines != NULL;
}

/* Returns the name of another option that decides where a command's output goes, or NULL. */
static const char *
find_rival(const struct worker *w)
{
	if (pipeline_options.whole != NULL && pipeline_options.lines != NULL)
		return "forward";
	if (w->replies_to)
		return "reply";
	return work_output_options.collect ? "collect" : work_output_options.tag;
}

static bool
consumes_from(const struct worker *w, const char *queue)
{
	const struct worker_queue *q;

	if (w->tap != NULL && w->tap->queue == NULL)
		return false;
	QUEUES_FOREACH(q, w)
		if (strcmp(q->name, queue) == 0)
			return true;
	return false;
}

void
pipeline_configure(struct worker *w)
{
	bool by_line = pipeline_options.lines != NULL;
	const char *option = by_line ? "--forward-lines" : "--forward";
	const char *queue = by_line ? pipeline_options.lines : pipeline_options.whole;

	if (queue == NULL)
		return;
	if (*queue == '\0')
		tool_usage("%s needs the name of a queue", option);
	if (w->command == NULL)
		tool_usage("%s needs a command", option);
	if (find_rival(w) != NULL)
		tool_usage("%s and --%s exclude each other", option, find_rival(w));
	if (consumes_from(w, queue))
		tool_usage("%s cannot name '%s', which this worker consumes: it would wait for itself if that queue is "
		    "full", option, queue);
	w->outcomes.forward = (struct forward_mode){ .by_line = by_line, .inherits = turns_options.batch == 0 };
	downstream_init(&w->outcomes.downstream, queue);
}

/* A socket does not count, because that is what a service manager gives to a worker that is in no pipeline. */
static bool
has_pipe(void)
{
	struct stat st;

	return fstat(STDOUT_FILENO, &st) == 0 && S_ISFIFO(st.st_mode);
}

void
pipeline_label_lines(const struct worker *w)
{
	char names[POLICY_NAME] = "";
	const struct worker_queue *q;

	if (!w->until_eof && !(pipeline_forwards() && has_pipe()))
		return;
	QUEUES_FOREACH(q, w) {
		strlcat(names, q == w->queues ? "" : ",", sizeof names);
		strlcat(names, w->tap != NULL && w->tap->queue == NULL ? w->tap->exchange : q->name, sizeof names);
	}
	tool_set_label(names);
}

bool
pipeline_is_ready(const struct worker *w)
{
	return !pipeline_forwards() || downstream_is_declared(&w->outcomes.downstream);
}

/* The reader of standard output is the next stage.  Once that has exited, nobody will make room in its queue. */
static void
handle_unavailable(struct worker *w)
{
	const struct downstream *d = &w->outcomes.downstream;

	if (*downstream_trouble(d) != '\0')
		outcome_note_error(&w->outcomes, downstream_trouble(d), rmq_bytes(""));
	if (!shutdown_requested(&w->shutdown) && inherited_has_no_reader(STDOUT_FILENO)) {
		tool_warn("stopping, because the next stage has exited, and queue '%s' takes no messages",
		    downstream_queue(d));
		shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_TEMPFAIL);
	}
}

/* Without --until-eof, the pipe may only lead to a logger, as under cron, so that counts only on a terminal. */
static bool
is_piped_stage(const struct worker *w)
{
	return (w->until_eof || (pipeline_forwards() && tool_has_terminal())) && has_pipe();
}

/* pipeline_warn_of_peers() needs the answer.  The session may be too busy to ask, so this is repeated. */
static void
probe_shared_queues(struct worker *w)
{
	for (unsigned i = 0; i < w->nqueues; i++) {
		enum rmq_queue_type type = rmq_queue_type(w->mq, i);
		bool is_known = type == RMQ_QUEUE_QUORUM || type == RMQ_QUEUE_CLASSIC;

		if (w->queues[i].had_peers && !is_known && is_piped_stage(w))
			rmq_probe_type(w->mq, i);
	}
}

void
pipeline_run(struct worker *w, int64_t now)
{
	probe_shared_queues(w);
	if (!pipeline_forwards())
		return;
	forward_send(&w->outcomes, now);
	if (downstream_is_unavailable(&w->outcomes.downstream))
		handle_unavailable(w);
}

/*
 * The broker's count of messages leaves out those that other consumers hold.  A worker with a long job cancels its
 * subscription, and only a quorum queue still counts it as a consumer then.
 */
void
pipeline_warn_of_peers(const struct worker *w)
{
	if (!is_piped_stage(w))
		return;
	for (unsigned i = 0; i < w->nqueues; i++) {
		const struct worker_queue *q = &w->queues[i];
		bool may_hide_peers = q->had_peers && rmq_queue_type(w->mq, i) != RMQ_QUEUE_QUORUM;

		if (q->others > 0 || may_hide_peers)
			tool_warn("warning: queue '%s' %s other consumers, whose jobs may still be running; the "
			    "pipeline can end without their results", q->name, q->others > 0 ? "has" : "had");
	}
}
