/* SPDX-License-Identifier: MIT */
/*
 * receive-logs - print what is published to an exchange
 *
 * The operands choose: severities for direct, patterns for topic, KEY=VALUE
 * for headers, keys for a type of a plugin.  The queue is its own and ends with the connection, unless -q
 * names one that stays.
 */

#include <string.h>

#include "connect/connect.h"
#include "consume/consume.h"
#include "consume/exchange_type.h"
#include "consume/tap.h"
#include "loop/limits.h"
#include "match/hooks.h"
#include "message/declare.h"
#include "message/name.h"
#include "message/pairs.h"
#include "output/options.h"
#include "settle/wear.h"
#include "tool/tool.h"

enum type { FANOUT, DIRECT, TOPIC, HEADERS, OTHER };

static opt_set set_type, set_syslog;

static const char *const types[] = { "fanout", "direct", "topic", "headers", NULL };
static const char *const exchanges[] = { "logs", "direct_logs", "topic_logs", "headers_logs" };
static const char *const matches[] = { "all", "any", NULL };

static const char	*exchange, *queue, *type_name = "fanout";
static int		 type = FANOUT, match = -1;
static bool		 type_known;
static bool		 like_fanout;	/* amq.* without keys: scripts rely on bare bodies and the empty key */

static const struct opt options[] = {
	{ .help = "Exchange" },
	{ 'e', "exchange", "NAME", name_set, &exchange, "exchange (default: logs, or TYPE_logs)", .common = true },
	{ 0, "type", "TYPE", set_type, NULL, "exchange type; a plugin's type works too",
	    .choices = types, .common = true },
	{ 0, "match", "HOW", opt_choice, &match, "which headers must match (default: all)", .choices = matches },
	{ 'q', "queue", "NAME", name_set, &queue, "use a durable queue that outlives the run",
	    .common = true },
	{ 0, "syslog", NULL, set_syslog, &output_options.format,
	    "print lines for syslog daemons (RFC 5424), as --format='%y\\n' does" },
	{ 0 }
};

static const struct tool tool = {
	.name = "receive-logs",
	.about = "print what is published to an exchange",
	.operands = "[KEY ... | NAME=VALUE ...]",
	.name_operands = true,
	.groups = { options, opt_consume, opt_hooks, opt_consumer, opt_delivery_limit, opt_stream, opt_limit,
	    opt_output, opt_declare_tap, opt_connect },
	.examples = { "@", "@ --type=topic '#'" },
	.aliases = {
		{ "receive-logs-direct", { "--type=direct" }, "SEVERITY ...", "@ warning error" },
		{ "receive-logs-topic", { "--type=topic" }, "KEY ...", "@ 'kern.*' '*.critical'" },
		{ "receive-logs-headers", { "--type=headers" }, "NAME=VALUE ...", "@ host=web1" },
	},
};

static const char *
set_syslog(const struct opt *o, char *arg)
{
	(void)o, (void)arg;
	output_options.format = "%y\\n";
	return NULL;
}

static void
use_type(const char *name)
{
	for (type = FANOUT; type < OTHER && strcmp(types[type], name) != 0; type++)
		;
	type_name = name;
	type_known = true;
}

static const char *
set_type(const struct opt *o, char *arg)
{
	(void)o;
	use_type(arg);
	return name_wrong(arg, strlen(arg));
}

static void
use_existing_type(int nkeys)
{
	const char *found;

	if (type_known || exchange == NULL || *exchange == '\0' || declare_options.how == DECLARE_STRICT)
		return;
	if ((found = exchange_type_find(consume_config(tool.name), exchange, type_name)) == NULL) {
		type = nkeys > 0 ? OTHER : FANOUT;
		if (nkeys > 0 || tool_has_terminal())
			tool_warn("warning: the type of exchange '%s' is unknown without declaring it; %s", exchange,
			    nkeys > 0 ? "a fanout or headers exchange ignores the keys" :
			    "if nothing arrives, name the routing keys");
		return;
	}
	use_type(found);
	like_fanout = nkeys == 0 && strncmp(exchange, "amq.", strlen("amq.")) == 0;
	if (like_fanout && (type == DIRECT || (type == TOPIC && queue != NULL)))
		tool_warn("warning: only the empty key of %s exchange '%s' is bound: name the routing keys", found,
		    exchange);
	else if (nkeys == 0 && (type == DIRECT || type == OTHER))
		tool_usage("'%s' is a %s exchange, which has no wildcard: name the routing keys", exchange, found);
}

/* A named queue would keep the binding.  An exchange that cannot be declared may be a topic exchange. */
static bool
binds_wildcard(int nkeys)
{
	return nkeys == 0 && exchange != NULL && queue == NULL && (!type_known || type == TOPIC);
}

static void
check_operands(int argc, char *argv[])
{
	if (type == FANOUT && argc > 0)
		tool_usage("a fanout exchange ignores keys such as '%s'; add --type=direct or --type=topic", argv[0]);
	if ((type == DIRECT || type == TOPIC) && argc == 0 && !binds_wildcard(argc) && !like_fanout)
		tool_usage("needs at least one %s", type == DIRECT ? "severity" : "pattern");
	if (type == OTHER && exchange == NULL)
		tool_usage("--type=%s is not built in, so --exchange must name an existing exchange", type_name);
	for (int i = 0; i < argc && type != HEADERS; i++)
		name_check("routing key", argv[i]);
	if (type != HEADERS && match != -1)
		tool_usage("--match needs --type=headers");
	if (queue != NULL && *queue == '\0')
		tool_usage("a queue needs a name");
	if (exchange != NULL && *exchange == '\0')
		tool_usage("the default exchange takes no bindings; use receive -q QUEUE");
}

/* The arguments of a binding to a headers exchange. */
static struct rmq_table *
criteria(int argc, char *argv[])
{
	struct rmq_table *table = NULL;
	const char *wrong = pairs_add(&table, match == 1 ? "x-match=any" : "x-match=all");

	if (wrong != NULL)
		tool_fail(EX_OSERR, "cannot bind: %s", wrong);
	for (; argc > 0; argc--, argv++)
		if ((wrong = pairs_add(&table, argv[0])) != NULL)
			tool_usage("cannot bind %s: %s", argv[0], wrong);
	return table;
}

int
main(int argc, char *argv[])
{
	static char empty[] = "", wildcard[] = "#", *everything[] = { empty, wildcard, NULL };
	struct rmq_table *headers;
	struct consume what;
	struct rmq *mq;

	tool_start(&tool, &argc, &argv);
	use_existing_type(argc);
	check_operands(argc, argv);
	if (binds_wildcard(argc))
		argv = everything;
	if (exchange == NULL)
		exchange = exchanges[type];
	headers = type == HEADERS ? criteria(argc, argv) : NULL;
	what = (struct consume){
		.queues = &queue,
		.nqueues = 1,
		.line = type == FANOUT || like_fanout ? "%s" : "%r:%s",
		.chat = type == FANOUT ? " [x] %s" : " [x] %r:%s",
		.waiting = " [*] Waiting for logs. To exit press CTRL+C\n",
		.bound_to = queue != NULL && !declare_options.exclusive ? exchange : NULL,
		.listens_to = queue == NULL ? exchange : NULL,
		.misses = queue == NULL,
	};
	mq = consume_open(tool.name, &what);
	tap(mq, &(struct tap){
	    .exchange = exchange,
	    .type = type_name,
	    .declare = type == OTHER ? RMQ_FIND : RMQ_MAKE_OR_FIND,
	    .named = type != OTHER && exchange != exchanges[type],
	    .queue = queue,
	    .keys = type == HEADERS ? argv + argc : argv,
	    .headers = headers,
	});
	rmq_table_free(headers);
	return tool_end(consume(mq, &what));
}
