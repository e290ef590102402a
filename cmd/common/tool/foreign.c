/* SPDX-License-Identifier: MIT */
/* See foreign.h. */

#include <string.h>

#include "tool/foreign.h"

#define CONNECTION \
	{ 's', NULL, .ours = "use --server" }, \
	{ 0, "ssl", .ours = "use an amqps:// URL" }

static const struct opt connection[] = { CONNECTION, { 0 } };

/* Options that users of amqp-publish or similar tools may try. */
static const struct opt sender[] = {
	CONNECTION,
	{ 0, "line-buffered", .ours = "use --lines, which strips the newline" },
	{ 0, "dry-run", .ours = "'rmq exchange route EXCHANGE KEY' shows which queues a message would reach" },
	{ 0, "repeat", .ours = "use -l, and pipe in: yes TEXT | head -n N" },
	{ 0 }
};

/* Options that users of amqp-consume or similar tools may try, in this table and the next two. */
static const struct opt receiver[] = {
	CONNECTION,
	{ 'H', "header", .ours = "use --filter NAME=VALUE" },
	{ 0, "reject|nack", .ours = "use worker -q QUEUE -c 1 --exit-map 1=reject -- false" },
	{ 0 }
};

static const struct opt subscriber[] = {
	CONNECTION,
	{ 'H', "header", .ours = "use --filter NAME=VALUE" },
	{ 0 }
};

static const struct opt worker[] = {
	CONNECTION,
	{ 'A', "no-ack", .ours = "a worker acknowledges after its command; --exit-map can drop failed messages" },
	{ 0 }
};

/* Options that users of amqp-declare-queue or similar tools may try. */
static const struct opt declaration[] = {
	CONNECTION,
	{ 'q', "queue", .ours = "the queue's name is an operand" },
	{ 'd', NULL, .ours = "queues are durable without it" },
	{ 0, "dlq|dead-letter-queue",
	    .ours = "if DEAD is the queue for the dead letters, use --dead-letter-exchange '' "
	    "--dead-letter-routing-key DEAD" },
	{ 0 }
};

/* Options that users of amqp-delete-queue may try. */
static const struct opt deletion[] = {
	CONNECTION,
	{ 'q', "queue", .ours = "the queue's name is an operand" },
	{ 'e', NULL, .ours = "use --if-empty" },
	{ 0 }
};

static const struct opt purge[] = {
	CONNECTION,
	{ 0, "filter|grep|body-json",
	    .ours = "purge takes all messages; use move --discard in place of queue purge" },
	{ 0 }
};

static const struct opt move[] = {
	CONNECTION,
	{ 0, "copy|keep",
	    .ours = "use receive -q SOURCE --peek --until-empty -J > FILE && send -J --restore -q TARGET -f FILE" },
	{ 0 }
};

static const struct {
	const char		*command;
	const struct opt	*options;
} hints[] = {
	{ "send", sender },
	{ "work-publish", sender },
	{ "emit-log", sender },
	{ "receive", receiver },
	{ "receive-logs", subscriber },
	{ "worker", worker },
	{ "move", move },
	{ "queue declare", declaration },
	{ "queue delete", deletion },
	{ "queue purge", purge },
};

const struct opt *
foreign_options(const char *command)
{
	for (size_t i = 0; i < sizeof hints / sizeof *hints; i++)
		if (strcmp(hints[i].command, command) == 0)
			return hints[i].options;
	return connection;
}
