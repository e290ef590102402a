/* SPDX-License-Identifier: MIT */
/* Which record came back: basic.return has all of a message, but no delivery tag. */
#include <stdio.h>

#include "session/publisher.h"
#include "session/record.h"

static bool
is_it(const struct publisher *p, const struct record *r, const struct returned *m, bool exactly)
{
	if (r->flags & (RECORD_DONE | RECORD_RETURNED))
		return false;
	return record_matches(p, r, m) && (!exactly || record_has_properties(p, r, m->properties));
}

/*
 * What differs in nothing but its properties may be routed.  But a broker may write them in another way, so that none
 * is the same: then the first one that is alike has to do.
 */
static struct record *
find_returned(struct publisher *p, const struct returned *m, uint64_t *at)
{
	uint64_t n = p->unsent - p->first, hint = p->return_hint - p->first;
	struct record *r;

	for (int turn = 0; turn < 2; turn++)
		for (uint64_t k = 0; k < n; k++) {
			*at = p->first + (hint + k) % n;
			r = record_at(p, *at);
			if (is_it(p, r, m, turn == 0))
				return r;
		}
	return NULL;
}

bool
publisher_returned(struct publisher *p, const struct returned *m)
{
	uint64_t at = 0;
	struct record *r = find_returned(p, m, &at);

	if (r == NULL)
		return false;
	r->flags |= RECORD_RETURNED;
	p->return_hint = at + 1;
	p->return_code = m->code;
	snprintf(p->return_text, sizeof p->return_text, "%.*s", RMQ_TEXT(m->text));
	return true;
}

struct rmq_event
publisher_return_event(const struct publisher *p, const struct record *r)
{
	struct rmq_event ev = {
		.type = RMQ_RETURNED, .cookie = r->cookie, .code = p->return_code, .text = rmq_bytes(p->return_text),
	};

	record_address(r, record_bytes(p, r), &ev);
	return ev;
}
