/* SPDX-License-Identifier: MIT */
/* See binding.h. */
#include <signal.h>
#include <string.h>

#include "loop/limits.h"
#include "loop/loop.h"
#include "message/declare.h"
#include "message/name.h"
#include "tool/cmdline.h"
#include "tool/tool.h"
#include "worker/binding.h"
#include "worker/retry/policy.h"
#include "worker/turns.h"

static struct tap tap = { .key_name = "routing key (-r)" };
static struct opt_list keys;

const struct opt opt_binding[] = {
	{ .help = "Exchange" },
	{ 'e', "exchange", "NAME", name_set_stripped, &tap.exchange,
	    "bind the queue, or a temporary one, to it", .common = true },
	{ 'r', "routing-key", "KEY", name_add, &keys, "key or pattern for -e; can be repeated", .many = true,
	    .common = true },
	{ 0, "type", "TYPE", name_set, &tap.type, "exchange type (default: that of the existing exchange, or fanout)",
	    .choices = tap_types },
	{ 0 }
};

static void
check_temporary(void)
{
	static const char *const lasting[] = { "setup", "attempts", "delays", "hold", "retry-type", "dead-letter",
	    "once", "queue-type" };
	const struct opt *const groups[] = { opt_policy, opt_turns, opt_declare_tap, NULL };

	if (limit_options.until_empty || limit_options.until_done)
		tool_usage("--until-empty and --until-done need a queue that outlives the worker: name one with -q");
	for (size_t i = 0; i < sizeof lasting / sizeof *lasting; i++)
		if (opt_is_given(opt_find(groups, lasting[i], strlen(lasting[i]))))
			tool_usage("--%s needs a queue that outlives the worker: name one with -q", lasting[i]);
}

/*
 * Precedes a question to the broker.  SIGUSR1 and SIGUSR2 stay pending until the main loop catches them.  A
 * request to stop is left fatal with --setup, whose unfinished work must not exit with 0.
 */
static void
prepare_signals(void)
{
	sigset_t deferred;

	sigemptyset(&deferred);
	sigaddset(&deferred, SIGUSR1);
	sigaddset(&deferred, SIGUSR2);
	sigprocmask(SIG_BLOCK, &deferred, NULL);
	if (!policy_options.setup)
		loop_catch_end();
}

const struct tap *
binding_choose(const struct rmq_config *config, const struct opt_list *queues)
{
	if (tap.exchange == NULL && (keys.count > 0 || tap.type != NULL))
		tool_usage("--%s needs --exchange", keys.count > 0 ? "routing-key" : "type");
	if (tap.exchange == NULL)
		return NULL;
	if (*tap.exchange == '\0')
		tool_usage("the default exchange takes no bindings; use -q QUEUE without -e");
	if (queues->count > 1)
		tool_usage("--exchange binds one queue; for several, omit -e and -r, after: "
		    "queue bind QUEUE EXCHANGE KEY");
	if (queues->count == 0)
		check_temporary();
	tap.queue = queues->count > 0 ? queues->items[0] : NULL;
	tap.keys = keys.items;
	tap.nkeys = tap.noptions = keys.count;
	if (tap_needs_type(&tap)) {
		prepare_signals();
		tap_find_type(&tap, config);
	}
	tap_check(&tap);
	if (tap.kind == TAP_HEADERS)
		tool_usage("a headers exchange ignores keys; use -q QUEUE without -e and -r, after: "
		    "queue bind QUEUE %s --arg NAME=VALUE", cmdline_word(tap.exchange));
	if (tap_takes_all_unasked(&tap)) {
		prepare_signals();
		tap_check_alternate(&tap, config);
	}
	return &tap;
}
