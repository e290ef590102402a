/* SPDX-License-Identifier: MIT */
/* See options.h. */

#include "loop/rate.h"
#include "output/options.h"
#include "publish/options.h"
#include "tool/quantity.h"

struct publish_options publish_options;

static const char *const on_error_words[] = { "stop", "skip", NULL };

static opt_set set_pace;

const struct opt opt_publish[] = {
	{ .help = "Publishing" },
	{ 'W', "timeout", "SECS", opt_seconds, &publish_options.time_limit,
	    "time limit (default: 10 for a single message)", .min = 1, .max = INT64_MAX },
	{ 0, "eager", NULL, opt_flag, &publish_options.eager,
	    "for a single message, skip round trips: use settings remembered from the last connection" },
	{ 0, "spool", "DIR", opt_string, &publish_options.spool,
	    "save a single message in DIR for 'spool flush' if no broker takes it within 3 s" },
	{ 0, "window", "N", opt_number, &publish_options.window,
	    "limit on unconfirmed messages (default: automatic)",
	    .min = 1, .max = 1000000 },
	{ 0, "rate", "N[/s]", rate_set, &publish_options.rate, "maximum number of messages per second" },
	{ 0, "pace", "N[x]", set_pace, NULL,
	    "send envelopes at the pace at which they were received, or N times as fast" },
	{ 0, "on-error", "WHAT", opt_choice, &publish_options.on_error,
	    "what to do if a record cannot be delivered (default: stop)", .choices = on_error_words },
	{ 0, "reject-file", "FILE", opt_string, &publish_options.reject_file,
	    "append records that cannot be delivered to FILE" },
	{ 0, "checkpoint", "STATE", opt_string, &publish_options.checkpoint,
	    "remember in STATE how far --file was sent, and resume from there", .replaces = true },
	{ 0, "report", "FILE", opt_string, &publish_options.report,
	    "write the outcome to FILE, as a JSON object", .replaces = true, .is_report = true },
	{ 0, "chat", "WHEN", opt_choice, &publish_options.chat,
	    "print the RabbitMQ tutorials' status lines (default: auto)", .choices = chat_words },
	{ 0 }
};

static const char *
set_pace(const struct opt *o, char *arg)
{
	(void)o;
	return quantity_pace(arg, &publish_options.pace);
}
