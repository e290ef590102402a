/* SPDX-License-Identifier: MIT */
/* -F, -J, --long, --timestamps, -0, -D, --raw, --output-dir, --name, --chat. */

#include <string.h>

#include "output/options.h"

struct output_options output_options = { .terminator = '\n' };

const char *const chat_words[] = { "auto", "always", "never", NULL };
static const char *const name_words[] = { "time", "message-id", NULL };

const struct opt opt_output[] = {
	{ .help = "Output" },
	{ 'F', "format", "FORMAT", opt_string, &output_options.format,
	    "output template; see rmq help conventions", .common = true },
	{ 'J', "json", NULL, opt_flag, &output_options.json,
	    "one JSON envelope per line, for send -J", .common = true },
	{ 0, "long", NULL, opt_flag, &output_options.detailed,
	    "show each message in full, for people", .common = true },
	{ 0, "timestamps", NULL, opt_flag, &output_options.timestamps,
	    "add the time of receipt to each message, in the default format or with --json" },
	{ '0', "null", NULL, opt_value, &output_options.terminator,
	    "end each message with a NUL byte", .value = '\0' },
	{ 'D', "delimiter", "BYTE", opt_delimiter, &output_options.terminator,
	    "end each message with BYTE" },
	{ 0, "raw", NULL, opt_flag, &output_options.raw, "print bodies with nothing between them" },
	{ 0, "output-dir", "DIR", opt_string, &output_options.directory,
	    "write each message to its own file in DIR", .common = true },
	{ 0, "name", "HOW", opt_choice, &output_options.name,
	    "how to name the files of --output-dir (default: time)", .choices = name_words },
	{ 0, "chat", "WHEN", opt_choice, &output_options.chat,
	    "print the RabbitMQ tutorials' status lines (default: auto)",
	    .choices = chat_words },
	{ 0 }
};

static const char *
set_file(const struct opt *o, char *arg)
{
	*(const char **)o->to = strcmp(arg, "-") != 0 ? arg : NULL;
	return *arg == '\0' ? "needs the name of a file" : NULL;
}

const struct opt opt_output_file[] = {
	{ 'o', "output-file", "FILE", set_file, &output_options.file, "append to FILE, also after it is rotated",
	    .common = true },
	{ 0 }
};
