/* SPDX-License-Identifier: MIT */
/* -c, --timeout, --idle-timeout, --until-empty. */

#include "loop/limits.h"

struct limit_options limit_options = { .count = -1, .timeout = -1, .idle_timeout = -1 };

const struct opt opt_limit[] = {
	{ .help = "End" },
	{ 'c', "count", "N", opt_number, &limit_options.count, "stop after N messages",
	    .min = 1, .max = INT64_MAX, .common = true },
	{ 'n', NULL, "N", opt_number, &limit_options.count, .ours = "-c", .min = 1, .max = INT64_MAX },
	{ 'W', "timeout", "SECS", opt_seconds, &limit_options.timeout, "stop after this time", .common = true },
	{ 0, "idle-timeout", "SECS", opt_seconds, &limit_options.idle_timeout,
	    "stop after having nothing to do for this time" },
	{ 0, "until-empty", NULL, opt_flag, &limit_options.until_empty,
	    "stop when the queue is empty", .common = true },
	{ 0 }
};
