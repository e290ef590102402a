/* SPDX-License-Identifier: MIT */
/* See lack.h. */
#include <sys/param.h>

#include <string.h>

#include "loop/limits.h"
#include "loop/loop.h"
#include "management/api.h"
#include "management/lookup.h"
#include "process/job.h"
#include "tool/tool.h"
#include "worker/lack.h"
#include "worker/notify.h"
#include "worker/stranded.h"

#define EXCHANGE "dead-letter-exchange"
#define KEY "dead-letter-routing-key"

enum { MAX_PAUSE_MS = 30 * 1000, API_MS = 2000 };

bool
lack_prevents_start(const struct worker *w, const struct worker_queue *q)
{
	return w->admission.state == ADMISSION_STARTING && w->command != NULL && copies_refusal(&q->copies) != 0 &&
	    exit_map_retries();
}

static bool
is_waiting(const struct worker *w)
{
	return w->lack.refusals > 0 && !shutdown_requested(&w->shutdown) && !queues_decided(w);
}

static int64_t
give_up_at(const struct worker *w)
{
	int64_t limit = loop_earlier(limit_options.timeout, w->config->first_limit);

	return limit >= 0 ? limits_started_at() + limit : -1;
}

int64_t
lack_deadline(const struct worker *w)
{
	return is_waiting(w) ? loop_earlier(give_up_at(w), w->lack.look_at != 0 ? w->lack.look_at : -1) : -1;
}

static void
refuse(struct worker *w, const struct retry_copies *c, int64_t now)
{
	int status = copies_refusal(c);
	bool waits = w->config->keep_trying && status != EX_USAGE;

	if (status != w->lack.status) {
		copies_warn_refusal(c, waits ? "; still trying" : "");
		notify_status(c->missing);
	}
	w->lack.status = status;
	w->lack.look_at = now + MIN(policy_backoff(w->lack.refusals), MAX_PAUSE_MS);
	w->lack.refusals++;
	if (!waits)
		shutdown_request(&w->shutdown, SHUTDOWN_ERROR, status);
}

void
lack_run(struct worker *w, int64_t now)
{
	struct worker_queue *q;

	if (shutdown_requested(&w->shutdown))
		return;
	QUEUES_FOREACH(q, w) {
		if (!lack_prevents_start(w, q))
			continue;
		if (w->lack.look_at == 0) {
			refuse(w, &q->copies, now);
		} else if (now >= w->lack.look_at) {
			w->lack.look_at = 0;
			copies_look_again(&q->copies, w->mq);
		}
	}
	if (is_waiting(w) && give_up_at(w) != -1 && now >= give_up_at(w)) {
		tool_warn("the queues for failed jobs did not become usable within the time limit");
		shutdown_request(&w->shutdown, SHUTDOWN_ERROR, w->lack.status);
	} else if (w->lack.refusals > 0 && queues_decided(w)) {
		tool_warn("recovered: the queues for failed jobs can be used");
		w->lack.refusals = 0;
	}
}

/* False only if the API lists the virtual host's policies, and none has a dead-letter exchange. */
static bool
may_have_policy(void)
{
	json_t *policies = lookup_list("policies", NULL, NULL), *policy;
	bool found = !json_is_array(policies);
	size_t i;

	json_array_foreach(policies, i, policy)
		found |= json_object_get(json_object_get(policy, "definition"), EXCHANGE) != NULL;
	json_decref(policies);
	return found;
}

static bool
is_missing(const char *kind, const char *name)
{
	struct rmq_error error;
	json_t *row = api_find(kind, name, "disable_stats=true", API_MS, &error);
	bool missing = row == NULL && error.code == HTTP_NOT_FOUND;

	json_decref(row);
	return missing;
}

/* A queue's argument takes precedence over its policy. */
static const char *
setting_of(const json_t *queue, const char *argument)
{
	const char *value = json_string_value(json_object_get(json_object_get(queue, "arguments"), argument));
	const json_t *policy = json_object_get(queue, "effective_policy_definition");

	return value != NULL ? value : json_string_value(json_object_get(policy, argument + strlen("x-")));
}

/*
 * Reports a queue that is proved to drop what is rejected.  Statistics show a new policy only after seconds, so they
 * prove nothing.  Without them, older brokers do not show the queue's policy at all.
 */
static bool
drops_rejected(const char *queue)
{
	struct rmq_error error;
	json_t *row = api_find("queues", queue, "disable_stats=true", API_MS, &error);
	const json_t *policy = json_object_get(row, "effective_policy_definition");
	const char *name = setting_of(row, "x-" EXCHANGE);
	bool to_queue = name != NULL && *name == '\0', drops;

	if (to_queue)	/* the default exchange routes to the queue that the key names */
		name = setting_of(row, "x-" KEY);
	if (name != NULL || to_queue)
		drops = name != NULL && *name != '\0' && is_missing(to_queue ? "queues" : "exchanges", name);
	else
		drops = row != NULL && (policy != NULL || !may_have_policy());
	if (drops && name != NULL)
		tool_warn("--dead-letter=broker would drop failed jobs: the dead-letter %s '%s' of queue '%s' "
		    "does not exist", to_queue ? "queue" : "exchange", name, queue);
	else if (drops)
		tool_warn("--dead-letter=broker would drop failed jobs: queue '%s' has no dead-letter exchange; give "
		    "it one with a policy, or use --dead-letter=queue:NAME", queue);
	json_decref(row);
	return drops;
}

void
lack_check_exchanges(struct worker *w)
{
	struct worker_queue *q;

	if (!policy_rejects() || !stranded_open_api(w, rmq_now() + API_MS))
		return;
	QUEUES_FOREACH(q, w)
		if (drops_rejected(q->name)) {
			q->created = false;	/* which needs no warning of its own now */
			shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_CONFIG);
		}
	job_hide_descriptors();	/* libcurl keeps sockets open, which jobs would inherit */
}
