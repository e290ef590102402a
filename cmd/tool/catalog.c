/* SPDX-License-Identifier: MIT */
/* See catalog.h. */

#include <stdio.h>
#include <string.h>

#include "tool/catalog.h"
#include "tool/spelling.h"

static const struct program {
	const char	*task;		/* "": as in the row above; NULL: an alias, left out of the overview */
	const char	*name;
	const char	*about;		/* of an alias: its program */
} programs[] = {
	{ "Messages", "send", "put messages into a queue" },
	{ "", "receive", "print the messages of a queue" },
	{ "Logs", "emit-log", "publish log lines to an exchange" },
	{ "", "receive-logs", "print what is published to an exchange" },
	{ "Jobs", "work-publish", "put tasks into a durable queue" },
	{ "", "worker", "run a command for each message" },
	{ "", "rpc-call", "send a request and print the reply" },
	{ "", "fleet", "list, pause and drain running workers" },
	{ "Operations", "queue", "list, declare, inspect and delete queues" },
	{ "", "exchange", "list, declare, bind and delete exchanges" },
	{ "", "move", "move, retry or discard messages" },
	{ "", "spool", "send messages saved during an outage" },
	{ "Testing", "expect", "test which messages a command publishes" },
	{ NULL, "emit-log-direct", "emit-log" },
	{ NULL, "emit-log-topic", "emit-log" },
	{ NULL, "emit-log-headers", "emit-log" },
	{ NULL, "receive-logs-direct", "receive-logs" },
	{ NULL, "receive-logs-topic", "receive-logs" },
	{ NULL, "receive-logs-headers", "receive-logs" },
	{ NULL, "new-task", "work-publish" },
	{ NULL, "rpc-serve", "worker" },
	{ NULL, "rpc-server", "worker" },
	{ NULL, "rpc-client", "rpc-call" },
};

enum { PROGRAMS = sizeof programs / sizeof *programs, LINE = 80 };

const char *
catalog_find(const char *word)
{
	for (size_t i = 0; i < PROGRAMS; i++)
		if (spelling_same_name(word, programs[i].name))
			return programs[i].name;
	return NULL;
}

bool
catalog_suggest(const char *word, char *text, size_t size)
{
	const char *names[PROGRAMS];

	for (size_t i = 0; i < PROGRAMS; i++)
		names[i] = programs[i].name;
	return spelling_near(word, names, PROGRAMS, text, size);
}

const char *
catalog_overview(void)
{
	static char text[PROGRAMS * LINE];

	strlcpy(text, "RabbitMQ from the shell\n", sizeof text);
	for (const struct program *p = programs; p < programs + PROGRAMS; p++) {
		size_t len = strlen(text);

		if (p->task != NULL)
			snprintf(text + len, sizeof text - len, "\n%-12s%-14s%s", p->task, p->name, p->about);
	}
	return text;
}

const char *
catalog_completions(void)
{
	static char text[PROGRAMS * LINE];

	strlcpy(text, "help\topen a manual page\n", sizeof text);
	for (const struct program *p = programs; p < programs + PROGRAMS; p++) {
		size_t len = strlen(text);

		snprintf(text + len, sizeof text - len, "%s\t%s%s\n", p->name, p->task == NULL ? "alias of " : "",
		    p->about);
	}
	return text;
}
