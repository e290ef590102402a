/* SPDX-License-Identifier: MIT */
/*
 * queue - declare queues, bind, empty, delete, look at and wait for them
 *
 * The first operand is a command, which has options and operands of its own.
 * Only list, most of info, globs, unacknowledged messages and ages need the management plugin; the rest is AMQP.
 */
#include <string.h>

#include "connect/connect.h"
#include "order/command.h"
#include "order/order.h"
#include "queue/queue.h"
#include "tool/tool.h"

static const struct opt check_time[] = { ORDER_TIME_OPTIONS("time limit (default: 7)") };
static const struct opt wait_time[] = { ORDER_TIME_OPTIONS("time limit (default: 60)") };

static const struct commands commands = {
	.program = "queue",
	.about = "declare, bind, inspect, purge and delete queues, and wait for them",
	.time_options = (const struct opt[]){ ORDER_TIME_OPTIONS("time limit (default: 10; check: 7; wait: 60)") },
	.all = {
		{ "declare", "NAME", 1, 1, "create a queue, or check its settings",
		    queue_declare_options, queue_declare, .stripped = 1 },
		{ "bind", "QUEUE EXCHANGE [KEY]", 2, 3, "bind a queue to an exchange",
		    order_binding_options, queue_bind, .stripped = 2 },
		{ "unbind", "QUEUE EXCHANGE [KEY]", 2, 3, "remove a binding",
		    order_binding_options, queue_unbind, .stripped = 2 },
		{ "delete", "NAME", 1, 1, "delete a queue if it is empty",
		    queue_delete_options, queue_delete, .stripped = 1 },
		{ "purge", "NAME", 1, 1, "drop all ready messages; print how many", NULL, queue_purge },
		{ "list", "[GLOB]", 0, 1, "list queues with backlog and rates",
		    queue_list_options, queue_list, "ls", .only_looks = true },
		{ "stat", "NAME ...", 1, INT32_MAX, "print name, ready messages, consumers",
		    queue_stat_options, queue_stat, "count", .stripped = INT32_MAX,
		    .example = "@ --print=ready payments", .only_looks = true },
		{ "info", "NAME", 1, 1, "show settings, consumers and problems", queue_info_options, queue_info,
		    .stripped = 1, .only_looks = true },
		{ "check", "NAME ...", 1, INT32_MAX, "compare with limits, for monitoring",
		    queue_check_options, queue_check, .time_options = check_time, .stripped = INT32_MAX,
		    .only_looks = true },
		{ "wait", "[NAME]", 0, 1, "wait until --ready, --empty, --drained",
		    queue_wait_options, queue_wait, .time_options = wait_time, .stripped = 1, .only_looks = true },
	},
	.examples = { "@ declare --queue-type=quorum payments", "@ stat payments" },
};

int
main(int argc, char *argv[])
{
	opt_move_operand_first(opt_connect, argc, argv);
	if (argc > 1 && strcmp(argv[1], "check") == 0)
		tool_on_failure = queue_check_failed;
	return tool_end(command_run(&commands, argc, argv));
}
