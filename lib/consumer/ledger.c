/* SPDX-License-Identifier: MIT */
/* See ledger.h. */
#include <stdlib.h>
#include <string.h>

#include "consumer/ledger.h"

enum { RECENT_SLOTS = 4096, SAMPLE_BYTES = 512, ACKED_BITS = 1 << 17, MAX_ACKED = ACKED_BITS / 16 };

struct ledger_entry {
	uint64_t	 tag, fingerprint;
	struct account	*account;	/* the consumer's totals; NULL once the delivery is acked or rejected */
	unsigned	 subscription;
	bool		 redelivered;
};

struct debt {
	uint64_t	 fingerprint;
	size_t		 count;
};

/* A hash slot for a message that was first delivered on this channel.  A later message in the slot replaces it. */
struct recent {
	uint32_t	 check;		/* a hash of the message including its headers; 0 if the slot is empty */
	bool		 ambiguous;	/* an identical message came too, or the caller requeued this one */
};

struct ledger {
	struct ledger_entry *entries;	/* deliveries in tag order; those in [first, end) are in use */
	size_t		 first, end, size, count;
	struct debt	*debts;		/* messages of lost connections that should come again, sorted by fingerprint */
	size_t		 ndebts;
	struct ledger_entry arriving;	/* the incomplete delivery; its account is NULL if there is none */
	struct recent	 recent[RECENT_SLOTS];
	size_t		 acked_count;
	uint8_t		 acked[ACKED_BITS / 8];	/* a bit for the fingerprint of each recently acknowledged message */
};

struct ledger *
ledger_new(void)
{
	return calloc(1, sizeof(struct ledger));
}

void
ledger_free(struct ledger *l)
{
	if (l == NULL)
		return;
	free(l->entries);
	free(l->debts);
	free(l);
}

/* Finds the header table in encoded properties.  It follows the flags and two optional short strings. */
static struct rmq_bytes
find_headers(struct rmq_bytes properties)
{
	const uint8_t *p = properties.data;
	size_t at = 2, len = 0;

	if (properties.len < at)
		return (struct rmq_bytes){ 0, p };
	for (unsigned flag = 0x80; flag >= 0x40; flag /= 2)
		if ((p[0] & flag) != 0 && at < properties.len)
			at += 1U + p[at];
	if ((p[0] & 0x20) != 0 && at + 4 <= properties.len)
		len = 4 + ((size_t)p[at] << 24 | (size_t)p[at + 1] << 16 | (size_t)p[at + 2] << 8 | p[at + 3]);
	at = at < properties.len ? at : properties.len;
	return (struct rmq_bytes){ len <= properties.len - at ? len : 0, p + at };
}

/* Hashes a message without its body, and without its headers, which a quorum queue changes. */
static uint64_t
hash_envelope(const struct rmq_delivery *d, struct rmq_bytes headers)
{
	const char *rest = (const char *)headers.data + headers.len;
	size_t rest_len = d->properties.len - (size_t)(rest - (const char *)d->properties.data);

	return rmq_hash(rmq_hash(d->consumer, d->routing_key), (struct rmq_bytes){ rest_len, rest });
}

static struct rmq_bytes
beginning(const struct rmq_delivery *d, uint64_t size)
{
	return (struct rmq_bytes){ size / 2 < SAMPLE_BYTES ? (size_t)size / 2 : SAMPLE_BYTES, d->body.data };
}

static uint64_t
fingerprint_beginning(const struct rmq_delivery *d, uint64_t size)
{
	return rmq_hash(hash_envelope(d, find_headers(d->properties)) - size, beginning(d, size));
}

/* Hashes a message without the middle of a large body. */
static uint64_t
fingerprint(const struct rmq_delivery *d, struct rmq_bytes headers)
{
	uint64_t hash = hash_envelope(d, headers);
	const char *body = d->body.data;

	if (d->body.len <= 2 * (size_t)SAMPLE_BYTES)
		return rmq_hash(hash, d->body);
	hash = rmq_hash(hash + d->body.len, (struct rmq_bytes){ SAMPLE_BYTES, body });
	return rmq_hash(hash, (struct rmq_bytes){ SAMPLE_BYTES, body + d->body.len - SAMPLE_BYTES });
}

static int
compare_debts(const void *a, const void *b)
{
	const struct debt *x = a, *y = b;

	return x->fingerprint < y->fingerprint ? -1 : x->fingerprint > y->fingerprint;
}

static struct debt *
find_debt(const struct ledger *l, const struct account *a, uint64_t print)
{
	struct debt key = { print, 0 }, *debt = NULL;

	if (a->owed > 0)
		debt = bsearch(&key, l->debts, l->ndebts, sizeof *debt, compare_debts);
	return debt != NULL && debt->count > 0 ? debt : NULL;
}

static void
repay(struct ledger *l, struct account *a, uint64_t print)
{
	struct debt *debt = find_debt(l, a, print);

	if (debt != NULL) {
		debt->count--;
		a->owed--;
		a->awaited = RETURN_PROVEN;
	} else if (a->awaited == RETURN_BY_REDELIVERY) {
		a->awaited = RETURN_PROVEN;
	}
}

/* True for a redelivery of a message that first came on this channel, and that the caller did not requeue. */
static bool
is_repeated(struct ledger *l, uint64_t print, struct rmq_bytes headers, bool redelivered)
{
	struct recent *r = &l->recent[print % RECENT_SLOTS];
	uint32_t check = (uint32_t)((headers.len > 0 ? rmq_hash(print, headers) : print) >> 32) | 1;

	if (!redelivered)
		*r = (struct recent){ check, r->check == check };
	return redelivered && r->check == check && !r->ambiguous;
}

static bool
make_room(struct ledger *l)
{
	size_t size = l->size == 0 ? 64 : 2 * l->size, kept = 0;
	struct ledger_entry *entries;

	for (size_t i = l->first; i < l->end; i++)
		if (l->entries[i].account != NULL)
			l->entries[kept++] = l->entries[i];
	l->first = 0;
	l->end = kept;
	if (l->end < l->size - l->size / 4)
		return true;
	if ((entries = reallocarray(l->entries, size, sizeof *entries)) == NULL)
		return false;
	l->entries = entries;
	l->size = size;
	return true;
}

void
ledger_subscribed(struct account *a, unsigned subscription)
{
	a->subscription = subscription;
	a->in_window = 0;
}

bool
ledger_delivered(struct ledger *l, struct account *a, unsigned subscription, struct rmq_delivery *d)
{
	struct rmq_bytes headers = find_headers(d->properties);
	uint64_t print = rmq_hash_mix(fingerprint(d, headers));

	if (l->end == l->size && !make_room(l))
		return false;
	l->entries[l->end++] = (struct ledger_entry){ d->tag, print, a, subscription, d->redelivered };
	l->arriving.account = NULL;
	l->count++;
	a->unsettled++;
	a->in_window += subscription == a->subscription;
	a->delivered = true;
	a->last_redelivered = d->redelivered;
	if (d->redelivered)
		repay(l, a, print);
	if (d->redelivered && a->owed > 0)
		repay(l, a, fingerprint_beginning(d, d->body.len));
	d->repeated = is_repeated(l, print, headers, d->redelivered);
	return true;
}

void
ledger_arriving(struct ledger *l, struct account *a, const struct rmq_delivery *d, uint64_t size)
{
	if (l->arriving.account == NULL && d->body.len >= beginning(d, size).len)
		l->arriving = (struct ledger_entry){ .fingerprint = fingerprint_beginning(d, size), .account = a };
}

static size_t
lower_bound(const struct ledger *l, uint64_t tag)
{
	size_t low = l->first, high = l->end;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (l->entries[middle].tag < tag)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void
settle(struct ledger *l, struct ledger_entry *e, bool requeue)
{
	if (e->account == NULL)
		return;
	if (requeue)
		l->recent[e->fingerprint % RECENT_SLOTS].ambiguous = true;
	e->account->unsettled--;
	e->account->in_window -= e->subscription == e->account->subscription;
	e->account = NULL;
	l->count--;
}

/*
 * Returns true if the message was not acknowledged before.  A collision only hides progress.  The bits are cleared at a
 * first delivery alone, so that redeliveries which go round in circles never look new.
 */
static bool
note_acked(struct ledger *l, const struct ledger_entry *e)
{
	uint8_t *byte = &l->acked[e->fingerprint / 8 % sizeof l->acked], bit = (uint8_t)(1U << e->fingerprint % 8);
	bool is_new = !e->redelivered || (*byte & bit) == 0;

	if (++l->acked_count > MAX_ACKED && !e->redelivered) {
		memset(l->acked, 0, sizeof l->acked);
		l->acked_count = 0;
	}
	*byte |= bit;
	return is_new;
}

bool
ledger_settled(struct ledger *l, uint64_t tag, bool all_before, bool requeue)
{
	bool progress = false;

	for (size_t i = all_before ? l->first : lower_bound(l, tag); i < l->end && l->entries[i].tag <= tag; i++) {
		progress |= !requeue && l->entries[i].account != NULL && note_acked(l, &l->entries[i]);
		settle(l, &l->entries[i], requeue);
	}
	while (l->first < l->end && l->entries[l->first].account == NULL)
		l->first++;
	if (l->first == l->end)
		l->first = l->end = 0;
	return progress;
}

static bool
add_debts(struct ledger *l)
{
	struct debt *debts = reallocarray(l->debts, l->ndebts + l->count + 1, sizeof *debts);
	size_t n = l->ndebts;

	if (debts == NULL)
		return false;
	for (size_t i = l->first; i <= l->end; i++) {
		const struct ledger_entry *e = i < l->end ? &l->entries[i] : &l->arriving;

		if (e->account != NULL) {
			debts[n++] = (struct debt){ e->fingerprint, 1 };
			e->account->owed++;
		}
	}
	qsort(debts, n, sizeof *debts, compare_debts);
	l->debts = debts;
	l->ndebts = 0;
	for (size_t i = 0; i < n; i++)
		if (l->ndebts > 0 && debts[l->ndebts - 1].fingerprint == debts[i].fingerprint)
			debts[l->ndebts - 1].count += debts[i].count;
		else if (debts[i].count > 0)
			debts[l->ndebts++] = debts[i];
	return true;
}

bool
ledger_void(struct ledger *l, bool owed)
{
	bool ok;

	if (l->arriving.account != NULL && find_debt(l, l->arriving.account, l->arriving.fingerprint) != NULL)
		l->arriving.account = NULL;	/* It was interrupted before. */
	ok = !owed || (l->count == 0 && l->arriving.account == NULL) || add_debts(l);
	l->arriving.account = NULL;
	ledger_settled(l, UINT64_MAX, true, true);
	if (l->size > 0)
		memset(l->recent, 0, sizeof l->recent);
	return ok;
}

void
ledger_all_settled(struct account *a)
{
	a->delivered = false;
}

/*
 * Decides what will prove that the broker has noticed the lost connection.  Any redelivery does, as deliveries in
 * flight have no fingerprint; but if the queue was already redelivering, it takes a known message.
 */
void
ledger_connection_lost(struct account *a)
{
	if (a->delivered)
		a->awaited = a->last_redelivered ? RETURN_BY_FINGERPRINT : RETURN_BY_REDELIVERY;
	a->delivered = false;
}

size_t
ledger_count(const struct ledger *l)
{
	return l->count;
}

size_t
ledger_subscriptions(const struct ledger *l, const struct account *a)
{
	unsigned newest = 0;
	size_t count = 0;

	for (size_t i = l->first; i < l->end; i++)
		if (l->entries[i].account == a && (count == 0 || l->entries[i].subscription > newest)) {
			newest = l->entries[i].subscription;
			count++;
		}
	return count;
}

size_t
ledger_prefix(const struct ledger *l, const uint64_t *tags, size_t ntags)
{
	size_t n = 0;

	for (size_t i = l->first; i < l->end && n < ntags; i++) {
		if (l->entries[i].account == NULL)
			continue;
		if (l->entries[i].tag != tags[n])
			break;
		n++;
	}
	return n;
}

uint64_t
ledger_through(const struct ledger *l, size_t n, uint64_t max_tag)
{
	uint64_t tag = 0;

	for (size_t i = l->first; i < l->end && n > 0 && l->entries[i].tag <= max_tag; i++)
		if (l->entries[i].account != NULL) {
			tag = l->entries[i].tag;
			n--;
		}
	return tag;
}
