/* SPDX-License-Identifier: MIT */
/* See tag.h. */
#include <stdio.h>
#include <string.h>

#include "tool/tool.h"
#include "worker/output/tag.h"

/* Plain --tag is compiled as the format "{}", for which tag_format() supplies the label. */
void
tag_compile(struct tag *tag, const char *spec, const char *placeholder)
{
	char why[64];

	*tag = (struct tag){ .is_label = spec == NULL };
	if (spec != NULL && placeholder == NULL && strstr(spec, "{}") != NULL)
		tool_warn("warning: --tagstring replaces {} only with '-I {}'; %%s stands for the body");
	if (spec == NULL)
		spec = placeholder = "{}";
	if (format_compile_label(&tag->format, spec, placeholder, why, sizeof why))
		return;
	if (strcmp(why, opt_no_memory) == 0)
		tool_out_of_memory();
	tool_usage("--tagstring=%s: %s", spec, why);
}

const char *
tag_format(struct tag *tag, const struct tag_source *source, bool escape)
{
	struct received message = source->message;
	char suffix[32] = "";

	if (tag->is_label)
		message.argument = source->label;
	tag->text.len = 0;
	tool_require_memory(format_label(&tag->format, &message, escape, &tag->text));
	if (tag->text.len == 0 && !rmq_buffer_add(&tag->text, "-", 1))
		tool_out_of_memory();
	if (source->others > 0)
		snprintf(suffix, sizeof suffix, "+%zu", source->others);
	tool_require_memory(rmq_buffer_add(&tag->text, suffix, strlen(suffix) + 1));
	return tag->text.data;
}

void
tag_free(struct tag *tag)
{
	format_free(&tag->format);
	rmq_buffer_free(&tag->text);
}
