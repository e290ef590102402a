/* SPDX-License-Identifier: MIT */
/* --tag, --tagstring, --collect, the job log, --forward, and the properties of published outputs. */
#include "message/name.h"
#include "tool/tool.h"
#include "worker/outcome/content.h"
#include "worker/outcome/derive.h"
#include "worker/output_options.h"
#include "worker/pipeline.h"

struct work_output_options work_output_options;

static const char *const formats[] = { "parallel", "json", NULL };

static const char *
set_tag(const struct opt *o, char *arg)
{
	work_output_options.tag = o->name;
	work_output_options.tagstring = arg;
	return NULL;
}

const struct opt opt_work_output[] = {
	{ .help = "Output of commands" },
	{ 0, "tag", NULL, set_tag, &work_output_options.tag,
	    "begin each line of output with the message-id and a tab" },
	{ 0, "tagstring", "FORMAT", set_tag, &work_output_options.tag,
	    "like --tag, with a prefix in the language of receive -F; the STRING of -I stands for the argument" },
	{ 0, "collect", NULL, opt_flag, &work_output_options.collect,
	    "write each command's output in one piece, when it has ended" },
	{ 0, "joblog", "FILE", opt_string, &work_output_options.joblog, "append a line for each attempt to FILE" },
	{ 0, "joblog-format", "FORMAT", opt_choice, &work_output_options.joblog_format,
	    "format of the job log (default: parallel)", .choices = formats },
	{ 0, "forward", "QUEUE", name_set, &pipeline_options.whole,
	    "publish each successful output to QUEUE", .refuses_options = true, .hint_if_late = true, .common = true },
	{ 0, "forward-lines", "QUEUE", name_set, &pipeline_options.lines,
	    "like --forward, with a message for each non-empty line", .refuses_options = true, .hint_if_late = true },
	{ 'C', "content-type", "TYPE", opt_string, &content_options.type,
	    "with --reply or --forward: media type of the output, such as application/json", .max = 255 },
	{ 'E', "content-encoding", "CODING", opt_string, &content_options.encoding,
	    "with --reply or --forward: encoding of the output, such as utf-8", .max = 255 },
	{ 'H', "header", "NAME=VALUE", content_add_header, NULL,
	    "with --reply or --forward: add a header; a string, or NAME:TYPE=VALUE", .many = true },
	{ 0, "unset", "NAME", derive_add_unset, NULL,
	    "with --forward: do not inherit this header or property; NAME can be a glob", .many = true,
	    .refuses_options = true, .hint_if_late = true },
	{ 0 }
};

void
output_options_refuse(void)
{
	const struct work_output_options *o = &work_output_options;

	if (o->tag != NULL)
		tool_usage("--%s needs a command", o->tag);
	if (o->collect || o->joblog != NULL)
		tool_usage("--%s needs a command", o->collect ? "collect" : "joblog");
}
