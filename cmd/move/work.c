/* SPDX-License-Identifier: MIT */
/*
 * What becomes of one message: it is sent or held, and once the broker has
 * confirmed it, acknowledged.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <rmq_probe.h>

#include "move/mover.h"
#include "tool/tool.h"

static struct moving *
moving(const struct mover *m, size_t i)
{
	return &m->ring[(m->first + i) % m->room];
}

/* Cookies are in a row. */
struct moving *
move_find(struct mover *m, uint64_t cookie)
{
	uint64_t first = m->cookie - m->count + 1;

	return m->count > 0 && cookie >= first && cookie <= m->cookie ? moving(m, (size_t)(cookie - first)) : NULL;
}

static void
grow(struct mover *m)
{
	size_t room = m->room == 0 ? 64 : 2 * m->room, i;
	struct moving *more = reallocarray(NULL, room, sizeof *more);

	if (more == NULL)
		tool_fail(EX_OSERR, "cannot move a message: out of memory");
	for (i = 0; i < m->count; i++)
		more[i] = *moving(m, i);
	free(m->ring);
	m->ring = more;
	m->room = room;
	m->first = 0;
}

void
move_name(struct mover *m, enum move_stay why, struct rmq_bytes id, struct rmq_bytes key)
{
	if (m->stays[why][0] == '\0')
		strlcpy(m->stays[why], label_message(id, key), sizeof m->stays[why]);
}

void
move_refused(struct mover *m, int status, struct rmq_bytes why)
{
	if (m->refused++ > 0)
		return;
	m->refused_status = status;
	snprintf(m->why, sizeof m->why, "%.*s%s", RMQ_TEXT(why), !rmq_bytes_contain(why, RMQ_KEY_NEEDED) ? "" :
	    "; it would be lost if it expired again, so use --to-origin=exchange, or name the target queue");
}

static void
cannot_send(struct mover *m, const struct move_copy *l, const struct rmq_delivery *d, const struct rmq_error *why)
{
	struct rmq_bytes id = l->properties.message_id;

	if (why->status == RMQ_SYSTEM)
		tool_fail(EX_OSERR, "cannot move %s: %s", label_message(id, d->routing_key), why->text);
	move_name(m, STAY_REFUSED, id, d->routing_key);
	move_refused(m, EX_DATAERR, rmq_bytes(why->text));
	m->held++;
}

/* What it may have to be called later. */
static void
name(struct moving *p, struct rmq_bytes id, struct rmq_bytes key)
{
	struct rmq_bytes text = id.len > 0 ? id : key;

	p->has_id = id.len > 0;
	p->name_len = (uint8_t)(text.len < sizeof p->name ? text.len : sizeof p->name);
	if (text.len > 0)
		memcpy(p->name, text.data, p->name_len);
}

/* It is on its way. */
static void
add(struct mover *m, const struct move_copy *l, const struct rmq_delivery *d)
{
	if (m->count == m->room)
		grow(m);
	m->cookie++;
	*moving(m, m->count) = (struct moving){ .cookie = m->cookie, .tag = d->tag, .owned = true };
	name(moving(m, m->count++), l->properties.message_id, d->routing_key);
}

static void
move_one(struct mover *m, struct move_copy *l, const struct rmq_delivery *d)
{
	struct rmq_error why = { 0 };

	m->wanted++;
	rate_spend(&m->rate);
	l->message.cookie = m->cookie + 1;
	if (m->to->session != NULL)	/* only what is published can come back */
		repeats_remember(&m->repeats, &l->message);
	if (!m->to->ops->submit(m->to, &l->message, d, &why))
		cannot_send(m, l, d, &why);
	else if (m->to->ops->keeps_originals)
		m->held++;
	else
		add(m, l, d);
	if (m->plan->count >= 0 && m->wanted >= (uint64_t)m->plan->count)
		move_stop(m);
}

void
move_take(struct mover *m, const struct rmq_delivery *d)
{
	struct rmq_error error = { 0 };
	struct move_copy l;

	switch (move_prepare(&l, m->plan, m->from, d, &error)) {
	case MOVE_IT:
		move_one(m, &l, d);
		break;
	case MOVE_NOWHERE:
		m->nowhere++;
		m->saw_spring |= rmq_table_has(l.properties.headers, "x-original-exchange");
		move_name(m, STAY_NOWHERE, l.properties.message_id, d->routing_key);
		m->held++;
		break;
	case MOVE_BAD:
		cannot_send(m, &l, d, &error);
		break;
	}
	rmq_table_free(l.headers);
}

void
move_settle(struct mover *m)
{
	uint64_t through = m->count > 0 ? m->to->ops->settled_through(m->to) : 0;

	while (m->count > 0 && moving(m, 0)->cookie <= through) {
		struct moving p = *moving(m, 0);

		m->first = (m->first + 1) % m->room;
		m->count--;
		m->active = rmq_now();
		m->moved += !p.failed;
		if (!p.owned) {
			m->again += !p.failed;
		} else if (p.failed) {
			m->held++;
		} else
			unsettled_ack_later(m->scan.unsettled, p.tag);
	}
	unsettled_flush(m->scan.unsettled, 1);
}

/*
 * Copies in flight may be blocked until the held messages are requeued.  If most of those can go back only with the
 * connection, the copies get little time.
 */
void
move_release(struct mover *m)
{
	uint64_t oldest = UINT64_MAX;

	if (m->count == 0)
		return;
	for (size_t i = 0; i < m->count; i++)
		if (moving(m, i)->owned && moving(m, i)->tag < oldest)
			oldest = moving(m, i)->tag;
	if (rmq_queue_type(m->from, 0) == RMQ_QUEUE_CLASSIC)
		rmq_release_before(m->from, oldest);
	if (m->give_up_at < 0 && rmq_window(m->from, 0).unsettled > m->held / 2 + m->scan.config.prefetch)
		m->give_up_at = rmq_now() + LINK_GOODBYE;
}

/* Deliveries that come again and are no repeats.  A lost connection, unlike a timeout, can lose many acks too. */
static uint64_t
expected_redeliveries(const struct mover *m)
{
	uint64_t room = m->held + m->scan.config.prefetch;
	uint64_t prefetch = room < m->scan.config.limit ? room : m->scan.config.limit;
	uint64_t n = m->source_link.taken_back ? m->held + m->count : m->received;

	n = n < prefetch ? n : prefetch;
	return n > m->repeated ? n - m->repeated : 0;
}

/* What is on its way will be in both places; what was held is delivered again. */
void
move_disown(struct mover *m)
{
	repeats_expect(&m->repeats, expected_redeliveries(m));
	if (m->repeated > 0)
		repeats_requeued(&m->repeats);
	m->received = 0;
	for (size_t i = 0; i < m->count; i++)
		moving(m, i)->owned = false;
	if (!scan_stopping(&m->scan)) {	/* they are looked at again */
		m->unmatched = m->nowhere = m->refused = m->returned = m->repeated = m->untransformed = 0;
		m->wanted = m->moved - m->again;
	}
	if (m->to->ops->effect == NULL)
		m->count = 0;	/* nothing was done with them */
	m->held = 0;
}
