/* SPDX-License-Identifier: MIT */
/* See relay.h. */
#include "tool/tool.h"
#include "worker/output/relay.h"

static void
restart(struct relay *r, int64_t now)
{
	writers_begin(&r->writers, (int64_t)r->printer->out.added, now);
}

void
relay_begin(struct relay *r, struct printer *printer, int64_t now)
{
	*r = (struct relay){ .printer = printer };
	restart(r, now);
}

static bool
has_writer(const struct relay *r)
{
	return pipes_any_open(&r->printer->pipes, &r->printer->out);
}

static void
give_up(struct relay *r)
{
	tool_warn("warning: a background process of a handler keeps its standard output open, and what it writes later "
	    "is lost; detach a daemon with '( task ) >/dev/null 2>&1 &'");
	pipes_close_all(&r->printer->pipes, &r->printer->out);
}

/* The pipes are not read while the output is full, so a writer's time starts again when it has room. */
bool
relay_continues(struct relay *r, int64_t now)
{
	struct output *out = &r->printer->out;
	bool was_blocked = r->blocked;

	output_io(out, 0);
	if (out->error != 0)
		return false;
	if ((r->blocked = output_full(out)))
		return true;
	if (was_blocked)
		restart(r, now);
	if (has_writer(r) && !writers_keep_waiting(&r->writers, (int64_t)out->added, now))
		give_up(r);
	return has_writer(r) || output_pending(out);
}

int64_t
relay_deadline(const struct relay *r)
{
	return has_writer(r) && !r->blocked ? r->writers.check_at : -1;
}

void
relay_end(struct relay *r)
{
	output_io(&r->printer->out, 0);
	if (output_pending(&r->printer->out))
		tool_warn("warning: dropping the rest of the handlers' output, which its reader has not taken");
}
