/* SPDX-License-Identifier: MIT */
/* See causes.h. */
#include <string.h>

#include "connect/causes.h"
#include "loop/status.h"
#include "tool/tool.h"

enum { REMEMBERED = 32 };	/* how many reported causes are remembered; several hosts can alternate */

static struct {
	uint64_t	 causes[REMEMBERED];
	size_t		 count;
	bool		 owes_recovery;
	enum rmq_status	 status;
	uintptr_t	 session;	/* address of the session with this status; it may have been freed */
} outage;
static void (*observe)(const char *cause);

/* Remembers a cause, and returns whether it is new.  It ignores amq.gen-* queue names, which each attempt changes. */
static bool
is_new(const char *cause)
{
	const char *name = strstr(cause, "amq.gen-");
	uint64_t hash = rmq_hash(0, (struct rmq_bytes){ name != NULL ? (size_t)(name - cause) : strlen(cause), cause });

	for (size_t i = 0; i < outage.count && i < REMEMBERED; i++)
		if (outage.causes[i] == hash)
			return false;
	outage.causes[outage.count++ % REMEMBERED] = hash;
	return true;
}

void
causes_report(struct rmq *const *sessions, size_t nsessions)
{
	bool recovered = false;

	if (nsessions == 0 || sessions[0] == NULL || rmq_failed(sessions[0]))
		return;
	outage.status = RMQ_OK;
	for (size_t i = nsessions; i-- > 0;) {
		const struct rmq_error *cause = sessions[i] != NULL ? rmq_retry_cause(sessions[i]) : NULL;

		recovered |= (uintptr_t)sessions[i] == outage.session;
		if (cause == NULL || cause->status == RMQ_OK)
			continue;
		outage.session = (uintptr_t)sessions[i];
		outage.status = cause->status;
		if (i == 0 && observe != NULL)
			observe(cause->text);
		if (is_new(cause->text)) {
			tool_warn("%s; still trying", cause->text);
			outage.owes_recovery = true;
		}
	}
	if (outage.status != RMQ_OK)
		return;
	if (outage.owes_recovery && recovered)
		tool_warn("recovered: the connection is ready");
	outage.count = outage.owes_recovery = 0;
}

void
causes_reported(const struct rmq_event *e)
{
	if (e->type == RMQ_LOST)
		is_new(e->text.data);
	else
		outage.owes_recovery = false;
}

void
causes_observe(void (*observer)(const char *cause))
{
	observe = observer;
}

int
causes_status(int otherwise)
{
	return outage.status == RMQ_OK || outage.status == RMQ_UNAVAILABLE ? otherwise : status_of(outage.status);
}
