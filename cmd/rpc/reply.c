/* SPDX-License-Identifier: MIT */
/* See reply.h. */
#include <errno.h>

#include "output/format.h"
#include "output/print.h"
#include "rpc/reply.h"
#include "tool/tool.h"

bool
rpc_reply_decode(struct output *out, struct rmq *mq, const struct rmq_delivery *d, struct rmq_properties *p)
{
	struct rmq_error error = { 0 };

	if (rmq_decode_properties(mq, d, p, &error))
		return true;
	if (error.status == RMQ_SYSTEM)
		output_fail(out, ENOMEM);
	else
		tool_warn("ignored a reply whose properties cannot be read: %s", error.text);
	return false;
}

static bool
make_label(struct rmq_bytes tag, bool terminal, struct rmq_buffer *label)
{
	static struct format format;
	static bool compiled;
	struct rmq_delivery message = { .body = tag };
	char why[64];

	if (!compiled)
		compiled = format_compile_label(&format, "%s\\t", NULL, why, sizeof why);
	if (!compiled || !format_label(&format, &(struct received){ .delivery = &message }, terminal, label))
		return false;
	return rmq_buffer_add(label, "", 1);
}

void
rpc_reply_print(struct output *out, struct rmq *mq, const struct rmq_delivery *d, const char *queue, uint64_t cookie,
    struct rmq_bytes tag)
{
	struct rmq_buffer label = { 0 };

	if (tag.data != NULL && !make_label(tag, out->escape, &label))
		output_fail(out, ENOMEM);
	else
		print_lines(out, mq, d, queue, cookie, label.data);
	rmq_buffer_free(&label);
}
