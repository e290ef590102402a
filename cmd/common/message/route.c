/* SPDX-License-Identifier: MIT */
/* See route.h. */

#include <stdio.h>

#include "message/route.h"

enum { UNASKED = -1 };

static int wish = UNASKED;

static const char *const wishes[] = { [ROUTE_YES] = "yes", [ROUTE_NO] = "no", [ROUTE_WARN] = "warn", NULL };

const struct opt opt_route[] = {
	{ .help = "Unroutable messages" },
	{ 0, "require-route", "[HOW]", opt_choice, &wish,
	    "whether it is an error if no queue takes a message", .choices = wishes,
	    .value = ROUTE_YES },
	{ 0, "mandatory", .ours = "use --require-route" },
	{ 0 }
};

enum route
route_wish(enum route otherwise)
{
	return wish == UNASKED ? otherwise : (enum route)wish;
}

const char *
route_explain(const struct rmq_event *returned)
{
	static char text[256];
	bool by_name = returned->exchange.len == 0;

	snprintf(text, sizeof text, "%s (%.*s%s)",
	    by_name ? "there is no such queue, or its node is down" : "no queue receives it",
	    RMQ_TEXT(returned->text), by_name ? "" : "; see 'rmq exchange route'");
	return text;
}
