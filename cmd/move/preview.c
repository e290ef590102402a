/* SPDX-License-Identifier: MIT */
/* See preview.h. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "move/preview.h"
#include "output/print.h"
#include "tool/escape.h"
#include "tool/tool.h"

void
preview_open(struct mover *m)
{
	if (m->plan->dry_run)
		output_open(&m->shown, STDOUT_FILENO, false, 1);
}

static char *
line(const struct move_plan *plan, const struct rmq_message *m)
{
	char *exchange = escape(m->exchange.data, m->exchange.len), *text = NULL;
	char *key = escape(m->routing_key.data, m->routing_key.len);
	int n = -1;

	if (plan->discard)
		n = asprintf(&text, "%zu bytes to %s\n", m->body.len, plan->file != NULL ? plan->file : "nowhere");
	else if (exchange != NULL && key != NULL && *exchange == '\0')
		n = asprintf(&text, "%zu bytes to queue '%s'\n", m->body.len, key);
	else if (exchange != NULL && key != NULL)
		n = asprintf(&text, "%zu bytes to exchange '%s' with key '%s'\n", m->body.len, exchange, key);
	free(exchange);
	free(key);
	return n == -1 ? NULL : text;
}

/* For terminals only: scripts read the plain lines. */
static void
add_id(struct output *out, struct rmq_bytes id)
{
	if (id.len == 0)
		id = rmq_bytes("(no id)");
	output_show(out, id.data, id.len);
	output_add(out, ": ", 2);
}

void
preview_add(struct mover *m, const struct move_copy *l)
{
	char *text = line(m->plan, &l->message);

	if (text == NULL)
		tool_fail(EX_OSERR, "cannot tell about a message: out of memory");
	if (m->shown.escape)
		add_id(&m->shown, l->properties.message_id);
	output_add(&m->shown, text, strlen(text));
	output_end(&m->shown, 0);
	free(text);
}

bool
preview_pending(const struct mover *m)
{
	return m->plan->dry_run && output_pending(&m->shown);
}

void
preview_await(const struct mover *m, struct pollfd *p)
{
	bool waits = m->plan->dry_run && m->shown.error == 0 && (m->ending < ENDING_STOPPING || preview_pending(m));

	*p = (struct pollfd){ .fd = waits ? m->shown.fd : -1, .events = output_events(&m->shown) };
}

void
preview_run(struct mover *m, short revents)
{
	if (!m->plan->dry_run)
		return;
	output_io(&m->shown, revents);
	if (m->shown.error != 0)
		move_stop(m);
}

int
preview_close(struct mover *m)
{
	int status = EX_OK;

	if (!m->plan->dry_run)
		return EX_OK;
	if (m->shown.error != 0) {
		status = print_failed(&m->shown);
	} else if (preview_pending(m)) {
		tool_warn("cannot show all messages: there is no time to wait for who reads");
		status = EX_TEMPFAIL;
	}
	output_close(&m->shown);
	return status;
}
