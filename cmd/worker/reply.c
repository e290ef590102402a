/* SPDX-License-Identifier: MIT */
/* See reply.h. */

#include <sys/stat.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "message/pairs.h"
#include "message/properties.h"
#include "tool/tool.h"
#include "worker/job/tasks.h"
#include "worker/reply.h"

struct reply_options reply_options;

const char *
reply_add_header(const struct opt *o, char *arg)
{
	(void)o;
	return pairs_add(&reply_options.headers, arg);
}

void
reply_check_options(bool replies)
{
	const struct reply_options *o = &reply_options;

	if (!replies && (o->content_type != NULL || o->content_encoding != NULL || o->headers != NULL))
		tool_usage("-C, -E and -H describe replies, so they need --reply");
}

static void
keep(char *to, uint8_t *len, struct rmq_bytes from)
{
	*len = (uint8_t)from.len;
	if (from.len > 0)
		memcpy(to, from.data, from.len);
}

struct reply *
reply_wanted(const struct rmq_properties *p)
{
	struct reply *r;

	if (p->reply_to.len == 0 || (r = calloc(1, sizeof *r)) == NULL)
		return NULL;
	keep(r->to, &r->to_len, p->reply_to);
	keep(r->id, &r->id_len, p->correlation_id);
	r->has_id = p->correlation_id.data != NULL;
	return r;
}

static bool
read_all(struct rmq_buffer *b, int file, struct rmq_error *e)
{
	struct stat st;
	ssize_t n = 1;

	if (fstat(file, &st) == -1)
		return rmq_fail(e, RMQ_SYSTEM, 0, "%s", strerror(errno));
	if (st.st_size > REPLY_MOST)
		return rmq_fail(e, RMQ_BAD_RECORD, 0, "the output is longer than 128 MiB");
	if (!rmq_buffer_reserve(b, (size_t)st.st_size))
		return rmq_fail(e, RMQ_SYSTEM, 0, "out of memory");
	while (n != 0 && b->len < (size_t)st.st_size) {
		n = pread(file, b->data + b->len, (size_t)st.st_size - b->len, (off_t)b->len);
		if (n == -1 && errno != EINTR)
			return rmq_fail(e, RMQ_SYSTEM, 0, "%s", strerror(errno));
		if (n > 0)
			b->len += (size_t)n;
	}
	return true;
}

static bool
submit(struct outbox *to, struct task *t, struct rmq_bytes body, const struct rmq_table *headers, struct rmq_error *e)
{
	const struct reply *r = t->reply;
	struct rmq_properties p = *properties_make();
	const struct rmq_message m = {
		.exchange = rmq_bytes(""),
		.routing_key = { r->to_len, r->to },
		.properties = &p,
		.body = body,
		.mandatory = true,
	};

	if (r->has_id)
		p.correlation_id = (struct rmq_bytes){ r->id_len, r->id };
	p.content_type = rmq_bytes(reply_options.content_type);
	p.content_encoding = rmq_bytes(reply_options.content_encoding);
	p.headers = headers;
	return outbox_submit(to, &m, &t->outgoing, t, e);
}

bool
reply_submit(struct outbox *outbox, struct task *t, struct rmq_error *e)
{
	const struct reply *r = t->reply;
	struct rmq_bytes text = { t->output.text.len, t->output.text.data };
	int file = t->output.file;
	const char *error = r->error[0] != '\0' ? r->error : NULL;
	struct rmq_table *headers = rmq_table_copy(reply_options.headers);
	struct rmq_buffer body = { 0 };
	bool good;

	if (headers == NULL)
		return rmq_fail(e, RMQ_SYSTEM, 0, "out of memory");
	if (r->no_body)
		text.len = 0;
	good = outcome_set(headers, &r->outcome, error, e) &&
	    (file == -1 || r->no_body || read_all(&body, file, e)) &&
	    submit(outbox, t, file == -1 ? text : (struct rmq_bytes){ body.len, body.data }, headers, e);
	rmq_buffer_free(&body);
	rmq_table_free(headers);
	return good;
}
