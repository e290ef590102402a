/* SPDX-License-Identifier: MIT */
/*
 * fleet - list, pause and drain running workers
 *
 * It asks those that were started with --fleet of the same name, over the
 * broker, and prints what they answer.
 */
#include <stdio.h>
#include <string.h>

#include "connect/connect.h"
#include "connect/read_only.h"
#include "fleet/fleet.h"
#include "tool/cmdline.h"
#include "tool/spelling.h"
#include "tool/tool.h"

enum { EVERY = 2000 };		/* ms */

static struct fleet_question question = { .limit = -1 };

static const struct opt options[] = {
	{ .help = "Workers" },
	{ 0, "select", "NAME=PATTERN", request_select, &question.select,
	    "only workers whose host, pid, queue, state or health matches, as in host=web*; all patterns must match",
	    .many = true, .common = true },
	{ 'c', "count", "N", opt_number, &question.count, "stop after N answers, and fail with fewer",
	    .min = 1, .max = INT64_MAX, .common = true },
	{ 'W', "timeout", "SECS", opt_seconds, &question.limit,
	    "time limit for answers (default: until none has come for 1 second)", .min = 1, .max = INT64_C(86400000),
	    .common = true },
	{ .help = "Output" },
	{ 'J', "json", NULL, opt_flag, &question.json, "print one JSON object per worker", .common = true },
	{ 0, "watch", "[SECS]", opt_seconds, &question.every, "repeat the request (default: every 2 seconds)",
	    .min = 100, .max = INT64_C(86400000), .value = EVERY, .common = true },
	{ 0 }
};

static const struct tool tool = {
	.name = "fleet",
	.about = "list, pause and drain running workers",
	.operands = "NAME [list | pause | resume | drain]",
	.name_operands = true,
	.groups = { options, opt_connect },
	.examples = { "@ prod", "@ --select queue=tasks prod pause" },
};

/* -1: none of them. */
static int
order(const char *word)
{
	for (int i = 0; request_orders[i] != NULL; i++)
		if (strcmp(request_orders[i], word) == 0)
			return i;
	return -1;
}

[[noreturn]] static void
unknown(const char *name, const char *word)
{
	char near[128];

	if (order(name) != -1)
		tool_usage("the name of the fleet goes first: %s %s", cmdline_word(word), name);
	if (spelling_near(word, request_orders, REQUEST_DRAIN + 1, near, sizeof near))
		tool_usage("there is no command '%s', did you mean %s?", word, near);
	tool_usage("there is no command '%s': list, pause, resume or drain", word);
}

static void
take_operands(int argc, char **argv)
{
	const struct opt name = { .to = &question.fleet };
	const char *wrong;
	int found = REQUEST_LIST;

	if (argc == 0)
		tool_usage("needs the name of a fleet, as given to worker --fleet");
	if ((wrong = request_fleet(&name, argv[0])) != NULL)
		tool_usage("the name of a fleet %s", wrong);
	if (argc > 1 && (found = order(argv[1])) == -1)
		unknown(argv[0], argv[1]);
	if (argc > 2)
		tool_usage("unexpected operand '%s'", argv[2]);
	question.order = (enum request_order)found;
	if (question.every > 0 && question.order != REQUEST_LIST)
		tool_usage("--watch works only with list");
}

int
main(int argc, char *argv[])
{
	struct rmq_config config;

	tool_start(&tool, &argc, &argv);
	take_operands(argc, argv);
	read_only_allow(question.order == REQUEST_LIST);
	config = connect_config(tool_name());
	return tool_end(fleet_ask(&config, &question));
}
