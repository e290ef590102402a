/* SPDX-License-Identifier: MIT */
/*
 * receive - print the messages of a queue
 *
 * Each message is one line on standard output and is acknowledged once it is
 * written.  Without a limit it goes on until a signal.
 */

#include <string.h>

#include "connect/connect.h"
#include "connect/read_only.h"
#include "consume/consume.h"
#include "loop/limits.h"
#include "match/hooks.h"
#include "message/declare.h"
#include "message/name.h"
#include "output/options.h"
#include "settle/wear.h"
#include "tool/cmdline.h"
#include "tool/tool.h"

static struct opt_list queues, keys;
static struct tap tap = { .must_exist = true };

static const struct opt options[] = {
	{ .help = "Queue" },
	{ 'q', "queue", "NAME", name_add, &queues,
	    "queue; can be repeated (default: hello)", .many = true, .common = true },
	{ 'e', "exchange", "NAME", name_set_stripped, &tap.exchange, "listen to it instead, with -r KEY",
	    .common = true },
	{ 'r', "routing-key", "KEY", name_add, &keys, "routing key or pattern for -e", .many = true },
	{ 0 }
};

static const struct tool tool = {
	.name = "receive",
	.about = "print the messages of a queue",
	.groups = { options, opt_consume, opt_hooks, opt_consumer, opt_delivery_limit, opt_stream, opt_peek, opt_limit,
	    opt_until_done, opt_output, opt_output_file, opt_declare, opt_connect },
	.examples = { "@ -q orders --until-empty", "@ -q orders --peek --until-done -J > all-orders.json" },
};

/* Who only wants what is there gets no new queue without --declare, nor who reads a stream. */
static void
declare(struct rmq *mq, const char *name, bool named)
{
	bool exclusive = declare_options.exclusive;
	bool there = (limit_options.until_empty && !declare_is_given()) || consume_finds_stream();
	enum rmq_declare automatic = there ? RMQ_FIND : RMQ_FIND_OR_MAKE;
	enum rmq_declare how = declare_how(name, exclusive ? RMQ_MAKE : automatic);

	/* --until-empty polls with passive declares; if these are denied, that must be known before any delivery. */
	if (how == RMQ_ASSUME && limit_options.until_empty)
		how = RMQ_FIND;
	rmq_declare_queue(mq, &(struct rmq_queue){
	    .name = name,
	    .declare = how,
	    .transient = exclusive,
	    .exclusive = exclusive,
	    .tell_made = named && tool_has_terminal(),
	    .arguments = declare_options.arguments,
	});
}

static void
choose_queues(void)
{
	static const char *hello[] = { "hello" };
	size_t i;

	if (queues.count == 0)
		queues = (struct opt_list){ hello, 1 };
	for (i = 0; i < queues.count; i++)
		if (*queues.items[i] == '\0')
			tool_usage("a queue needs a name");
}

static int
listen_to_exchange(struct consume what)
{
	struct rmq *mq;

	if (queues.count > 0)
		tool_usage("--exchange and --queue exclude each other; receive-logs takes both");
	if (limit_options.until_empty || opt_given_of(opt_peek) != NULL || opt_given_of(opt_stream) != NULL)
		tool_usage("--exchange gets only new messages; --peek, --until-%s and stream options need a queue",
		    limit_options.until_done ? "done" : "empty");
	tap.noptions = keys.count;
	consume_check_tap(tool.name, &tap, &keys);
	what.queues = &tap.queue;
	what.nqueues = 1;
	what.tap = &tap;
	what.misses = true;
	mq = consume_open(tool.name, &what);
	tap_declare(mq, &tap, NULL);
	return consume(mq, &what);
}

/* Suggests an option for each operand, up to any misplaced options.  A URL is not shown, as it may have a password. */
[[noreturn]] static void
refuse_operands(int argc, char *argv[])
{
	static struct rmq_buffer advice;
	const char *option = tap.exchange != NULL ? " -r " : " -q ";

	for (int i = 0; i < argc && (i == 0 || argv[i][0] != '-'); i++) {
		const char *word = cmdline_word(argv[i]);

		if (strstr(word, "://") != NULL)
			tool_usage("takes no operands: for a broker's URL use -u");
		if (!rmq_buffer_add(&advice, option, strlen(option)) || !rmq_buffer_add(&advice, word, strlen(word)))
			tool_fail(EX_OSERR, "out of memory");
	}
	tool_usage("takes no operands: for %s use%.*s", tap.exchange != NULL ? "routing keys" : "queues",
	    (int)advice.len, advice.data);
}

int
main(int argc, char *argv[])
{
	struct consume what = {
		.line = "%s",
		.chat = " [x] Received %s",
		.waiting = " [*] Waiting for messages. To exit press CTRL+C\n",
	};
	struct rmq *mq;
	bool named;
	size_t i;

	tool_start(&tool, &argc, &argv);
	if (argc > 0)
		refuse_operands(argc, argv);
	read_only_allow(tap.exchange != NULL || consume_peeks());
	if (tap.exchange != NULL)
		return tool_end(listen_to_exchange(what));
	if (keys.count > 0)
		tool_usage("--routing-key needs --exchange");
	named = queues.count > 0;
	choose_queues();
	what.queues = queues.items;
	what.nqueues = queues.count;
	mq = consume_open(tool.name, &what);
	for (i = 0; i < queues.count; i++)
		declare(mq, queues.items[i], named);
	return tool_end(consume(mq, &what));
}
