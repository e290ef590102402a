/* SPDX-License-Identifier: MIT */
/* See catalog.h. */

#include <stdio.h>
#include <string.h>

#include "tool/catalog.h"
#include "tool/spelling.h"

static const struct program {
	/* The heading in the overview; "" continues the previous heading, and NULL marks an alias. */
	const char	*task;
	const char	*name;
	const char	*about;		/* a one-line summary; for an alias, the name of its program */
} programs[] = {
	{ "Messages", "send", "put messages into a queue" },
	{ "", "receive", "print the messages of a queue" },
	{ "Logs", "emit-log", "publish log lines to an exchange" },
	{ "", "receive-logs", "print what is published to an exchange" },
	{ "Jobs", "work-publish", "put tasks into a durable queue" },
	{ "", "worker", "run a command for each message" },
	{ "", "rpc-call", "send a request, which an rpc-server answers" },
	{ "", "fleet", "list, pause and drain running workers" },
	{ "Operations", "queue", "list, declare, inspect and delete queues" },
	{ "", "exchange", "list, declare, bind and delete exchanges" },
	{ "", "move", "move, retry or discard messages" },
	{ "", "spool", "send messages saved during an outage" },
	{ "Testing", "expect", "test which messages a command publishes" },
	{ "", "sandbox", "run a command in a temporary virtual host" },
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

/* The help topics: one for each page in docs/, named after its file. */
static const struct topic {
	const char	*name;
	const char	*page;		/* the name of the topic's manual page; NULL: rmq-tools-NAME */
	const char	*about;
} topics[] = {
	{ "tutorial", NULL, "the six RabbitMQ tutorials" },
	{ "recipes", "rmq-tools-cookbook", "backlogs, dead letters, backups, logs, CI" },
	{ "guarantees", NULL, "how messages can be lost or repeated" },
	{ "backups", NULL, "undoing a discard, and other saved messages" },
	{ "delivery-limits", NULL, "when a quorum queue drops a returned message" },
	{ "troubleshooting", NULL, "symptoms, causes and remedies" },
	{ "conventions", "rmq-tools", "values, output formats, exit statuses" },
	{ "configuration", NULL, "URLs, passwords, TLS, permissions" },
	{ "networks", NULL, "time limits, failover, tunnels and slow links" },
	{ "filters", NULL, "selecting and transforming messages" },
	{ "formats", "rmq-tools-envelope", "JSON envelopes, headers, stored files" },
	{ "logging", NULL, "alerts and logs that survive an outage" },
	{ "follow", NULL, "shipping a log file" },
	{ "workers", NULL, "a guide to jobs, retries, outages and order" },
	{ "failures", NULL, "the rules for failed jobs, and their exceptions" },
	{ "scheduling", NULL, "order, batches, prefetch, duplicates, ending a run" },
	{ "pipelines", NULL, "passing each job's output to the next stage" },
	{ "resident", NULL, "long-lived job handlers" },
	{ "results", NULL, "many requests, and many replies" },
	{ "deployment", "rmq-worker", "services under systemd and Kubernetes" },
	{ "migration", NULL, "moving queues to another broker" },
	{ "install", NULL, "packages and source builds" },
	{ "upgrading", NULL, "steps after an upgrade" },
	{ "amqp-tools", NULL, "translating amqp-publish and amqp-consume" },
	{ "performance", NULL, "measured speed and memory" },
	{ "design", NULL, "reasons for design decisions" },
};

/* Words that "rmq help" also accepts, each with the topic or program whose page covers it. */
static const char *const sections[][2] = {
	{ "context", "configuration" }, { "contexts", "configuration" }, { "config", "configuration" },
	{ "urls", "configuration" }, { "passwords", "configuration" }, { "tls", "configuration" },
	{ "permissions", "configuration" }, { "retries", "workers" }, { "batches", "scheduling" },
	{ "envelopes", "formats" }, { "headers", "formats" }, { "systemd", "deployment" },
	{ "kubernetes", "deployment" }, { "ping", "queue" },
};

/* Commands that users know from other tools, each with what to use here instead. */
static const struct {
	const char	*word, *ours;
} hints[] = {
	{ "consume", "'rmq receive' to print messages, or 'rmq worker' to run a command for each" },
	{ "get", "'rmq receive -c 1 --peek' to look at a message, or 'rmq receive -c 1' to remove it" },
	{ "peek", "'rmq receive --peek'" },
	{ "ls", "'rmq queue list' or 'rmq exchange list'" },
	{ "list", "'rmq queue list' or 'rmq exchange list'" },
	{ "purge", "'rmq queue purge'" },
	{ "status", "'rmq queue wait --ready' or 'rmq queue list'" },
	{ "health", "'rmq queue wait --ready' or 'rmq queue check'" },
	{ "wait", "'rmq queue wait' for a queue, or 'rmq ping' for the broker" },
	{ "context", "the option --context, which 'rmq help contexts' explains" },
	{ "contexts", "the option --context, which 'rmq help contexts' explains" },
	{ "connection", "'rmq queue info QUEUE' for its consumers, or 'rabbitmqctl list_connections'" },
	{ "connections", "'rmq queue info QUEUE' for its consumers, or 'rabbitmqctl list_connections'" },
	{ "route", "'rmq exchange route EXCHANGE KEY'" },
	{ "tap", "'rmq receive -e EXCHANGE -r KEY'" },
	{ "tail", "'rmq receive -e EXCHANGE -r KEY'" },
	{ "bind", "'rmq queue bind'" },
	{ "replay", "'rmq move --to-origin QUEUE'" },
	{ "vhost", "'rabbitmqctl add_vhost', or 'rmq sandbox' for a temporary one" },
	{ "definitions", "'rabbitmqctl export_definitions'" },
};

enum { PROGRAMS = sizeof programs / sizeof *programs, TOPICS = sizeof topics / sizeof *topics, LINE = 80 };

#define OVERVIEW_ROW	"\n%-12s%-14s%s"	/* a heading, a program and its summary */

const char *
catalog_find(const char *word)
{
	if (strcmp(word, "publish") == 0)	/* a synonym for "send" that is neither listed nor installed */
		return "send";
	for (size_t i = 0; i < PROGRAMS; i++)
		if (spelling_same_name(word, programs[i].name))
			return programs[i].name;
	return NULL;
}

const char *
catalog_program(const char *name)
{
	for (size_t i = 0; i < PROGRAMS; i++)
		if (programs[i].task == NULL && strcmp(name, programs[i].name) == 0)
			return programs[i].about;
	return name;
}

const char *
catalog_topic(const char *word)
{
	for (size_t i = 0; i < sizeof sections / sizeof *sections; i++)
		if (strcmp(word, sections[i][0]) == 0)
			return sections[i][1];
	return word;
}

bool
catalog_has_page(const char *word)
{
	for (size_t i = 0; i < TOPICS; i++)
		if (strcmp(catalog_topic(word), topics[i].name) == 0)
			return true;
	return catalog_find(catalog_topic(word)) != NULL;
}

const char *
catalog_page(const char *word)
{
	for (size_t i = 0; i < TOPICS; i++)
		if (topics[i].page != NULL && strcmp(word, topics[i].name) == 0)
			return topics[i].page;
	return word;
}

const char *
catalog_hint(const char *word)
{
	for (size_t i = 0; i < sizeof hints / sizeof *hints; i++)
		if (strcmp(word, hints[i].word) == 0)
			return hints[i].ours;
	return NULL;
}

bool
catalog_suggest(const char *word, bool with_topics, char *text, size_t size)
{
	const char *names[PROGRAMS + TOPICS];

	for (size_t i = 0; i < PROGRAMS + TOPICS; i++)
		names[i] = i < PROGRAMS ? programs[i].name : topics[i - PROGRAMS].name;
	return spelling_near(word, names, PROGRAMS + (with_topics ? TOPICS : 0), text, size);
}

const char *
catalog_overview(bool with_topics)
{
	static char text[(PROGRAMS + TOPICS) * LINE];

	strlcpy(text, "RabbitMQ from the shell", sizeof text);
	for (const struct program *p = programs; p < programs + PROGRAMS; p++) {
		size_t len = strlen(text);

		if (p->task != NULL)
			snprintf(text + len, sizeof text - len, OVERVIEW_ROW, p->task, p->name, p->about);
	}
	snprintf(text + strlen(text), sizeof text - strlen(text), OVERVIEW_ROW "\n%-12s%s", "", "ping", CATALOG_PING,
	    "Aliases", "emit_log_topic, new_task and the tutorials' other names");
	for (const struct topic *t = topics; with_topics && t < topics + TOPICS; t++) {
		size_t len = strlen(text);

		snprintf(text + len, sizeof text - len, "%s%-16s%s",
		    t == topics ? "\n\nHelp topics " : "\n            ", t->name, t->about);
	}
	return text;
}

const char *
catalog_completions(bool with_topics)
{
	static char text[(PROGRAMS + TOPICS) * LINE];

	strlcpy(text, with_topics ? "" :
	    "help\topen a manual page\nunpack\tcreate links and completion\nping\t" CATALOG_PING "\n", sizeof text);
	for (const struct topic *t = topics; with_topics && t < topics + TOPICS; t++) {
		size_t len = strlen(text);

		snprintf(text + len, sizeof text - len, "%s\t%s\n", t->name, t->about);
	}
	for (const struct program *p = programs; p < programs + PROGRAMS; p++) {
		size_t len = strlen(text);

		snprintf(text + len, sizeof text - len, "%s\t%s%s\n", p->name, p->task == NULL ? "alias of " : "",
		    p->about);
	}
	return text;
}
