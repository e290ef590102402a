/* SPDX-License-Identifier: MIT */
/* See route.h. */

#include "message/route.h"

enum { UNASKED = -1 };

static int wish = UNASKED;

static const char *const wishes[] = { [ROUTE_YES] = "yes", [ROUTE_NO] = "no", [ROUTE_WARN] = "warn", NULL };

const struct opt opt_route[] = {
	{ .help = "Unroutable messages" },
	{ 0, "require-route", "[HOW]", opt_choice, &wish,
	    "when no queue takes a message: fail, ignore it, or warn", .choices = wishes,
	    .value = ROUTE_YES },
	{ 0, "mandatory", .ours = "use --require-route" },
	{ 0 }
};

enum route
route_wish(enum route otherwise)
{
	return wish == UNASKED ? otherwise : (enum route)wish;
}
