/* SPDX-License-Identifier: MIT */
/*
 * What becomes of one message: it is sent or held, and once the broker has
 * confirmed it, acknowledged.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

/* It goes back at the end. */
void
move_hold(struct mover *m, uint64_t tag)
{
	m->held++;
	if (m->held_from == 0 || tag < m->held_from)
		m->held_from = tag;
	if (tag > m->held_to && !giveback_has(&m->back, tag))
		m->held_to = tag;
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
	move_hold(m, d->tag);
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
		move_hold(m, d->tag);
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
		move_name(m, STAY_NOWHERE, l.properties.message_id, d->routing_key);
		move_hold(m, d->tag);
		break;
	case MOVE_BAD:
		cannot_send(m, &l, d, &error);
		break;
	}
	rmq_table_free(l.headers);
}

/* One acknowledgement for as many as possible: up to the first one that is held. */
void
move_settle(struct mover *m)
{
	uint64_t through = m->count > 0 ? m->to->ops->settled_through(m->to) : 0, last = 0;

	while (m->count > 0 && moving(m, 0)->cookie <= through) {
		struct moving p = *moving(m, 0);

		m->first = (m->first + 1) % m->room;
		m->count--;
		m->active = rmq_now();
		m->moved += !p.failed;
		if (!p.owned) {
			m->again += !p.failed;
		} else if (p.failed) {
			move_hold(m, p.tag);
		} else if (m->held_from == 0 || p.tag < m->held_from) {
			last = p.tag;
		} else
			giveback_ack(&m->back, p.tag, false);
	}
	if (last != 0)
		giveback_ack(&m->back, last, true);
}

/* A tag that was, or will be, acknowledged would not do. */
static uint64_t
last_in_hand(const struct mover *m)
{
	uint64_t last = m->held_to;
	const struct moving *p;

	for (size_t i = 0; i < m->count; i++) {
		p = moving(m, i);
		if (p->owned && p->tag > last && !giveback_has(&m->back, p->tag))
			last = p->tag;
	}
	return last;
}

/* What is settled is acknowledged by now; all else goes back. */
void
move_give_back(struct mover *m)
{
	if (m->back.hurried || !m->source_link.up)
		return;
	giveback_leave(&m->back);
	giveback_return_all(&m->back, last_in_hand(m));
}

void
move_give_back_late(struct mover *m)
{
	if (rmq_failed(m->from))
		return;
	move_give_back(m);
	giveback_hurry(&m->back, "there is no time to wait for it");
}

/* Deliveries that come again and are no repeats.  A lost connection, unlike a timeout, can lose many acks too. */
static uint64_t
expected_redeliveries(const struct mover *m)
{
	uint64_t prefetch = (uint64_t)m->plan->prefetch;
	uint64_t n = m->source_link.taken_back ? m->held + m->count : m->received;

	n = n < prefetch ? n : prefetch;
	return n > m->repeated ? n - m->repeated : 0;
}

/* What is on its way will be in both places; what was held is delivered again. */
void
move_disown(struct mover *m)
{
	repeats_expect(&m->repeats, expected_redeliveries(m));
	m->received = 0;
	for (size_t i = 0; i < m->count; i++)
		moving(m, i)->owned = false;
	if (m->ending < ENDING_STOPPING) {	/* they are looked at again */
		m->unmatched = m->nowhere = m->refused = m->returned = m->repeated = m->untransformed = 0;
		m->wanted = m->moved - m->again;
	}
	if (m->to->ops->effect == NULL)
		m->count = 0;	/* nothing was done with them */
	m->held = m->held_from = m->held_to = 0;
	giveback_lost(&m->back);
}
