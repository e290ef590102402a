/* SPDX-License-Identifier: MIT */
/* See tag.h. */
#include <stdio.h>
#include <string.h>

#include "output/format.h"
#include "tool/tool.h"
#include "worker/input_options.h"
#include "worker/results.h"
#include "worker/tag.h"

static struct format format;

/* Plain --tag is compiled as the format "{}", for which tag_of() supplies the message's id or routing key. */
void
tag_compile(void)
{
	const char *spec = work_output_options.tagstring, *placeholder = work_input_options.placeholder;
	char why[64];

	if (spec != NULL && placeholder == NULL && strstr(spec, "{}") != NULL)
		tool_warn("warning: --tagstring replaces {} only with '-I {}'; %%s stands for the body");
	if (spec == NULL)
		spec = placeholder = "{}";
	if (format_compile_label(&format, spec, placeholder, why, sizeof why))
		return;
	if (strcmp(why, opt_no_memory) == 0)
		tool_fail(EX_OSERR, "cannot prepare the output: out of memory");
	tool_usage("--tagstring=%s: %s", spec, why);
}

const char *
tag_of(struct worker *w, const struct runner_request *request, const struct output *to)
{
	static struct rmq_buffer tag;
	const struct task *t = request->owner;
	struct received r = { request->message.delivery, request->message.properties, t->queue->name, t->label };
	struct rmq_properties properties;
	struct rmq_error error;
	char others[24] = "";
	size_t n = 0;

	if (work_output_options.tag == NULL)
		return NULL;
	if (work_output_options.tagstring != NULL && t->argument != NULL)
		r.argument = t->argument->text;
	if (r.delivery == NULL) {
		r.delivery = &t->delivery;
		r.properties = rmq_decode_properties(w->mq, r.delivery, &properties, &error) ? &properties : NULL;
	}
	while ((t = t->joined) != NULL)
		snprintf(others, sizeof others, "+%zu", ++n);
	tag.len = 0;
	if (!format_label(&format, &r, to->escape, &tag) || (tag.len == 0 && !rmq_buffer_add(&tag, "-", 1)) ||
	    !rmq_buffer_add(&tag, others, strlen(others) + 1))
		tool_fail(EX_OSERR, "cannot run %s: out of memory", w->command[0]);
	return tag.data;
}
