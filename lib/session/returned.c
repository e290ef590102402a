/* SPDX-License-Identifier: MIT */
/* Which record came back: basic.return has all of a message, but no delivery tag. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "data/properties.h"
#include "session/publisher.h"
#include "session/record.h"

enum likeness { UNLIKE, SAME_BODY, EXTENDED, EQUAL };

static bool
encode_alike(const struct rmq_properties *a, const struct rmq_properties *b, size_t room)
{
	struct rmq_error error = { 0 };
	char *bytes = malloc(2 * room);
	ssize_t len = bytes != NULL ? properties_encode(a, bytes, room, &error) : -1;
	bool alike = len >= 0 && properties_encode(b, bytes + room, room, &error) == len &&
	    memcmp(bytes, bytes + room, (size_t)len) == 0;

	free(bytes);
	return alike;
}

/* Brokers sort the headers, remove BCC, and may add headers and a timestamp. */
static enum likeness
compare_properties(struct rmq_bytes sent, struct rmq_bytes returned)
{
	struct rmq_table ours, theirs, common;
	struct rmq_properties a, b;
	struct rmq_error error = { 0 };
	enum likeness likeness = SAME_BODY;
	const amqp_table_entry_t *entry;

	if (sent.len == returned.len && memcmp(sent.data, returned.data, sent.len) == 0)
		return EQUAL;
	table_init(&ours);
	table_init(&theirs);
	table_init(&common);
	if (properties_decode(sent, &ours, &a, &error) && properties_decode(returned, &theirs, &b, &error)) {
		rmq_table_remove(&ours, "BCC");
		for (int i = 0; i < ours.table.num_entries; i++)
			if ((entry = table_find(&theirs.table, bytes_from_amqp(ours.table.entries[i].key))) != NULL)
				table_put(&common, bytes_from_amqp(entry->key), &entry->value);
		a.headers = &ours;
		b.headers = &common;
		b.has &= a.has;
		if (encode_alike(&a, &b, sent.len + sizeof(uint32_t)))
			likeness = theirs.table.num_entries > ours.table.num_entries ? EXTENDED : EQUAL;
	}
	table_done(&ours);
	table_done(&theirs);
	table_done(&common);
	return likeness;
}

/* What differs in nothing but its properties may have been routed, so the most similar record is the one. */
static struct record *
find_returned(struct publisher *p, const struct returned *m, uint64_t *at)
{
	uint64_t n = p->unsent - p->first, hint = p->return_hint - p->first;
	enum likeness best = UNLIKE, likeness;

	for (uint64_t k = 0; k < n && best != EQUAL; k++) {
		uint64_t i = p->first + (hint + k) % n;
		const struct record *r = record_at(p, i);

		if (r->flags & (RECORD_DONE | RECORD_RETURNED) || !record_matches(p, r, m))
			continue;
		if ((likeness = compare_properties(record_properties(p, r), m->properties)) > best) {
			best = likeness;
			*at = i;
		}
	}
	return best != UNLIKE ? record_at(p, *at) : NULL;
}

struct record *
publisher_returned(struct publisher *p, const struct returned *m)
{
	uint64_t at = 0;
	struct record *r = find_returned(p, m, &at);

	if (r == NULL)
		return NULL;
	r->flags |= RECORD_RETURNED;
	p->return_hint = at + 1;
	p->return_code = m->code;
	snprintf(p->return_text, sizeof p->return_text, "%.*s", RMQ_TEXT(m->text));
	return r;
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
