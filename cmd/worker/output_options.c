/* SPDX-License-Identifier: MIT */
/* --tag, --collect, --joblog, --joblog-format. */
#include "worker/results.h"

struct work_output_options work_output_options;

static const char *const formats[] = { "parallel", "json", NULL };

const struct opt opt_work_output[] = {
	{ .help = "Output of commands" },
	{ 0, "tag", NULL, opt_flag, &work_output_options.tag,
	    "begin each line of output with the message-id and a tab" },
	{ 0, "collect", NULL, opt_flag, &work_output_options.collect,
	    "write each command's output in one piece, when it has ended" },
	{ 0, "joblog", "FILE", opt_string, &work_output_options.joblog, "append a line per ended command to FILE" },
	{ 0, "joblog-format", "FORMAT", opt_choice, &work_output_options.joblog_format,
	    "as GNU parallel writes it, or a JSON object (default: parallel)", .choices = formats },
	{ 0 }
};
