/* SPDX-License-Identifier: MIT */
/* See parent.h. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "connect/parent.h"
#include "process/environ.h"
#include "tool/tool.h"

void
parent_describe(const struct rmq_uri *uri, char text[PARENT_TEXT])
{
	const char *host = uri->hosts[0].name;

	if (strcmp(host, "127.0.0.1") == 0 || strcmp(host, "::1") == 0)
		host = "localhost";
	snprintf(text, PARENT_TEXT, "%s:%u/%s", host, (unsigned)uri->hosts[0].port,
	    strcmp(uri->vhost, "/") == 0 ? "" : uri->vhost);
}

void
parent_warn_if_other(const struct rmq_uri *fallback)
{
	const char *workers = getenv(ENVIRON_WORKER_BROKER);
	char ours[PARENT_TEXT];

	if (workers == NULL)
		return;
	parent_describe(fallback, ours);
	if (strcmp(ours, workers) != 0)
		tool_warn("warning: this job uses the default broker %s, but its worker uses %s; "
		    "start the worker with --pass-url", ours, workers);
}
