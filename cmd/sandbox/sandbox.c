/* SPDX-License-Identifier: MIT */
/* See sandbox.h. */

#include <poll.h>

#include "connect/connect.h"
#include "connect/export.h"
#include "connect/reach.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "management/api.h"
#include "sandbox/child.h"
#include "sandbox/import.h"
#include "sandbox/sandbox.h"
#include "sandbox/vhost.h"
#include "tool/tool.h"

enum { DEFAULT_WAIT_MS = 60 * 1000, RETRY_MS = 1000, VHOST_NOT_ALLOWED = 530 };

/*
 * Waits until the broker's AMQP port answers, and returns its version.  That port opens after the plugins have started,
 * so the management API needs no wait of its own.  The URL's own virtual host is never used, and need not be
 * accessible.
 */
static unsigned
await_broker(struct rmq_config config, int64_t limit_ms)
{
	struct rmq *mq;
	unsigned release;

	config.first_limit = limit_ms;
	config.vhost_may_be_denied = true;
	reach_always_warn();
	mq = connect_open(&config);
	if (loop_await(mq, RMQ_READY))
		loop_goodbye(mq);
	else if (rmq_error(mq)->code != VHOST_NOT_ALLOWED)
		tool_fail(status_of(rmq_error(mq)->status), "%s", rmq_error(mq)->text);
	release = rmq_server_release(mq);
	rmq_free(mq);
	return release;
}

/*
 * Repeats a request that only an administrator may make, while the API refuses the user.  A set-up script grants the
 * tag a moment after it has added the user.  Any failure is left for the next request to report.
 */
static void
await_administrator(int64_t deadline)
{
	const struct api_request request = {
		"GET", "users", api_no_vhost, .query = "page=1&page_size=1&columns=name", .no_retry = true,
	};
	struct rmq_error error;

	for (bool warned = false; rmq_now() < deadline; warned = true) {
		json_decref(api_send(&request, &error));
		if (error.code != HTTP_UNAUTHORIZED)
			return;
		if (!warned)
			tool_warn("cannot manage virtual hosts at %s: %s; trying again", api_address(), error.text);
		poll(NULL, 0, RETRY_MS);
	}
}

static int
run_in(const char *vhost, char **command)
{
	char **env = export_copy();
	int status;

	export_broker(env, vhost);
	status = child_run(command, env);
	export_free(env);
	return status;
}

static int
create_and_run(const struct sandbox *sandbox, const struct rmq_config *config, struct definitions *definitions,
    unsigned release)
{
	char name[VHOST_NAME_SIZE];
	int status, deleted;

	if ((status = vhost_create(name, definitions->queue_type)) != EX_OK)
		return status;
	if (definitions->lists != NULL && (status = import_definitions(definitions, name, release)) != EX_OK) {
		vhost_delete(name);
		return status;
	}
	if ((status = vhost_grant(name, config)) == EX_OK)
		status = run_in(name, sandbox->command);
	if (sandbox->keep) {
		tool_warn("kept virtual host '%s'", name);
		return status;
	}
	deleted = vhost_delete(name);
	return status != EX_OK ? status : deleted;
}

int
sandbox_run(const struct sandbox *sandbox)
{
	const struct rmq_config config = connect_config("sandbox");
	bool has_command = *sandbox->command != NULL;
	struct definitions definitions = { 0 };
	int64_t limit_ms = config.first_limit != 0 ? config.first_limit : DEFAULT_WAIT_MS, start = rmq_now();
	int status = EX_OK;
	unsigned release;

	if (sandbox->definitions != NULL)
		definitions = definitions_read(sandbox->definitions, config.uris->vhost,
		    config.uris->names_vhost || connect_state()->overrides->vhost != NULL);
	api_open_with(&config, -1);
	release = await_broker(config, limit_ms);
	if (config.keep_trying)
		await_administrator(start + limit_ms);
	if (sandbox->prune_age_ms >= 0)
		status = vhost_prune(sandbox->prune_age_ms);
	if (!has_command)
		return status;
	child_catch_signals();
	status = create_and_run(sandbox, &config, &definitions, release);
	definitions_free(&definitions);
	child_repeat_signal();
	return status;
}
