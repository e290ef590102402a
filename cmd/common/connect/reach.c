/* SPDX-License-Identifier: MIT */
/* See reach.h. */
#include <stdio.h>
#include <unistd.h>

#include "connect/reach.h"
#include "connect/version.h"
#include "tool/tool.h"

enum {
	PATIENCE = 700,		/* ms */
	SLOW_LINK_MS = 2300	/* added while the first attempt has not failed */
};

static int64_t	 late_at;	/* 0: nobody has asked yet; negative: that is settled */
static bool	 reached, always_warn, extended;

void
reach_always_warn(void)
{
	always_warn = true;
}

void
reach_never_warn(void)
{
	late_at = -1;
}

int64_t
reach_time(void)
{
	if (late_at == 0)
		late_at = rmq_now() + PATIENCE;
	return late_at;
}

/* A broker that has told its version is there, however long the rest takes. */
static void
look_for_answer(const struct rmq *mq, bool verbose)
{
	bool answered = *rmq_server_version(mq) != '\0' || rmq_failed(mq) || rmq_retry_cause(mq)->status != RMQ_OK;

	if (!extended && rmq_now() >= late_at && rmq_attempts(mq) <= 1) {
		late_at += SLOW_LINK_MS;
		extended = true;
	}
	if (!answered && rmq_now() < late_at)
		return;
	late_at = -1;
	if (!answered && (always_warn || verbose || isatty(STDERR_FILENO)))
		tool_warn("%s; still trying (--wait sets the time limit)", rmq_trouble(mq));
}

/* After a login by certificate, only the broker knows the user's name. */
static void
describe_connection(const struct rmq *mq, const struct rmq_hint *to)
{
	char user[300] = "";

	if (!to->uri->external)
		snprintf(user, sizeof user, ", user '%s'", to->uri->user);
	tool_warn("connected to %s port %u, virtual host '%s'%s, %s", to->host->name, to->host->port, to->uri->vhost,
	    user, version_describe(mq));
}

void
reach_look(const struct rmq *mq, bool verbose)
{
	struct rmq_hint to;

	if (late_at >= 0)
		look_for_answer(mq, verbose);
	if (reached)
		return;
	(void)rmq_hint(mq, &to);
	if (to.host == NULL)
		return;
	reached = true;
	if (verbose)
		describe_connection(mq, &to);
}
