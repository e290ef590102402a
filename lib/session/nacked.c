/* SPDX-License-Identifier: MIT */
/* See nacked.h. */
#include <stdlib.h>
#include <string.h>

#include "session/nacked.h"
#include "session/record.h"

enum { PAUSE_FIRST = 250, PAUSE_MOST = 30000, PROBE_PAUSE_MIN = 4, DOUBLINGS = 8, WOKEN = 2, MS_PER_TARGET = 1000 };

struct nacked {
	TAILQ_ENTRY(nacked) next;	/* in the order of the last nack, except as probe() and enqueue() place them */
	int64_t		 due;
	struct record	 record;	/* but for its head, which is here: */
	char		 head[];
};

void
nacked_init(struct publisher *p)
{
	TAILQ_INIT(&p->nacked);
	p->wake_at = p->probe_at = INT64_MAX;
	p->probe_pause = PAUSE_FIRST;
}

static int64_t
pause_after(unsigned nacks)
{
	int64_t pause = (int64_t)PAUSE_FIRST << (nacks < DOUBLINGS ? nacks : DOUBLINGS);

	return pause < PAUSE_MOST ? pause : PAUSE_MOST;
}

/* The last try is made when the time is over, not before. */
static int64_t
due(const struct record *r, int64_t now)
{
	int64_t then = now + pause_after(r->nacks);

	return then < r->give_up_at ? then : r->give_up_at;
}

static void
wakes_at(struct publisher *p, int64_t due)
{
	if (due < p->wake_at)
		p->wake_at = due;
}

static void
probe_after_pause(struct publisher *p, int64_t now)
{
	if (now + p->probe_pause < p->probe_at)
		p->probe_at = now + p->probe_pause;
	wakes_at(p, p->probe_at);
}

/*
 * Releases the oldest record of one target for each second of the pause, and of at least one.  The records of those
 * targets move to the end, so that targets take turns.
 */
static void
probe(struct publisher *p, int64_t now)
{
	int64_t targets = p->probe_pause > MS_PER_TARGET ? p->probe_pause / MS_PER_TARGET : 1;
	int64_t max_pause = p->max_pause > 0 ? p->max_pause : PAUSE_MOST;
	struct nacked *first, *n, *following;
	TAILQ_HEAD(, nacked) probed = TAILQ_HEAD_INITIALIZER(probed);

	p->probe_at = INT64_MAX;
	if (TAILQ_EMPTY(&p->nacked))
		return;
	while (targets-- > 0 && (first = TAILQ_FIRST(&p->nacked)) != NULL) {
		first->due = 0;
		TAILQ_FOREACH_SAFE(n, &p->nacked, next, following)
			if (record_same_target(&first->record, first->head, &n->record, n->head)) {
				TAILQ_REMOVE(&p->nacked, n, next);
				TAILQ_INSERT_TAIL(&probed, n, next);
			}
	}
	TAILQ_CONCAT(&p->nacked, &probed, next);
	p->probe_pause = 2 * p->probe_pause < max_pause ? 2 * p->probe_pause : max_pause;
	probe_after_pause(p, now);
}

/* Without a time limit, a retry leaves the later records of its target waiting.  If refused, it goes before them. */
static void
enqueue(struct publisher *p, struct nacked *refused)
{
	struct nacked *n = p->nack_limit < 0 && refused->record.nacks > 1 ? TAILQ_FIRST(&p->nacked) : NULL;

	for (; n != NULL; n = TAILQ_NEXT(n, next))
		if (n->record.cookie > refused->record.cookie &&
		    record_same_target(&refused->record, refused->head, &n->record, n->head)) {
			TAILQ_INSERT_BEFORE(n, refused, next);
			return;
		}
	TAILQ_INSERT_TAIL(&p->nacked, refused, next);
}

bool
nacked_keep(struct publisher *p, uint64_t i, bool *given_up)
{
	struct record *r = record_at(p, i);
	int64_t now = rmq_now();
	struct nacked *n;

	if (r->nacks == 0)
		r->give_up_at = p->nack_limit < 0 ? INT64_MAX : now + p->nack_limit;
	*given_up = now >= r->give_up_at || p->nack_limit == RMQ_NO_RETRY;
	if (*given_up)
		return true;
	if ((n = malloc(sizeof *n + r->head_len)) == NULL)
		return false;
	memcpy(n->head, record_bytes(p, r), r->head_len);
	p->moved += r->nacks == 0;
	n->due = p->nack_limit < 0 ? INT64_MAX : due(r, now);
	n->record = *r;
	if (r->nacks < UINT8_MAX)
		n->record.nacks++;
	n->record.flags = RECORD_SENT_BEFORE;
	r->body = NULL;
	r->flags |= RECORD_DONE;
	enqueue(p, n);
	wakes_at(p, n->due);
	if (p->nack_limit < 0)
		probe_after_pause(p, now);
	return true;
}

bool
nacked_wake(struct publisher *p, int64_t now)
{
	struct nacked *n, *following;

	if (now < p->wake_at)
		return true;
	if (now >= p->probe_at)
		probe(p, now);
	p->wake_at = p->probe_at;
	TAILQ_FOREACH_SAFE(n, &p->nacked, next, following) {
		if (n->due > now) {
			wakes_at(p, n->due);
			continue;
		}
		if (!record_add(p, &n->record, n->head)) {
			wakes_at(p, n->due);
			return false;
		}
		TAILQ_REMOVE(&p->nacked, n, next);
		free(n);
	}
	return true;
}

/* Releases up to `count' records with the target of `like', or with any if that is NULL.  Returns the remainder. */
static int
release(struct publisher *p, const struct record *like, int count)
{
	for (struct nacked *n = TAILQ_FIRST(&p->nacked); n != NULL && count > 0; n = TAILQ_NEXT(n, next))
		if (n->due > 0 &&
		    (like == NULL || record_same_target(like, record_bytes(p, like), &n->record, n->head))) {
			n->due = p->wake_at = 0;
			count--;
		}
	return count;
}

/* Two for one: if there is room for all, none has to wait for its time. */
void
nacked_has_room(struct publisher *p, const struct record *confirmed)
{
	int left = release(p, confirmed, WOKEN);

	if (p->nack_limit >= 0 || confirmed->nacks == 0)
		return;
	release(p, NULL, left);
	if (p->probe_pause / 2 >= PROBE_PAUSE_MIN)
		p->probe_pause = p->probe_pause / 2 < PAUSE_FIRST ? p->probe_pause / 2 : PAUSE_FIRST;
	probe_after_pause(p, rmq_now());
}

const struct record *
nacked_oldest(const struct publisher *p)
{
	const struct record *oldest = NULL;
	const struct nacked *n;

	TAILQ_FOREACH(n, &p->nacked, next)
		if (oldest == NULL || n->record.cookie < oldest->cookie)
			oldest = &n->record;
	return oldest;
}

void
nacked_each(const struct publisher *p, rmq_visit *visit, void *arg)
{
	const struct nacked *n;

	TAILQ_FOREACH(n, &p->nacked, next)
		visit(arg, n->record.cookie);
}

bool
nacked_give_up(struct publisher *p, publisher_report *report, void *arg)
{
	struct nacked *n;

	p->nack_limit = RMQ_NO_RETRY;
	while ((n = TAILQ_FIRST(&p->nacked)) != NULL) {
		struct rmq_event nack = { .type = RMQ_NACKED, .cookie = n->record.cookie, .given_up = true };

		record_address(&n->record, n->head, &nack);
		if (!report(arg, nack))
			return false;
		TAILQ_REMOVE(&p->nacked, n, next);
		p->counts.nacked++;
		record_settle(p, &n->record);
		free(n);
	}
	return true;
}

void
nacked_free(struct publisher *p)
{
	struct nacked *n;

	while ((n = TAILQ_FIRST(&p->nacked)) != NULL) {
		TAILQ_REMOVE(&p->nacked, n, next);
		free(n->record.body);
		free(n);
	}
}
