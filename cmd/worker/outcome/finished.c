/* SPDX-License-Identifier: MIT */
/* See worker/outcome/finished.h. */
#include <sys/param.h>

#include <sha256.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "worker/outcome/finished.h"
#include "worker/retry/policy.h"

static bool
is_anonymous(const struct task *t)
{
	return t->forwards && !t->has_id;
}

static uint64_t
hash_field(const char *name, struct rmq_bytes value)
{
	unsigned char digest[SHA256_DIGEST_LENGTH];
	SHA256_CTX sha;
	uint64_t hash;

	if (value.len == 0)
		return 0;
	SHA256_Init(&sha);
	SHA256_Update(&sha, (const unsigned char *)name, strlen(name) + 1);
	SHA256_Update(&sha, value.data, value.len);
	SHA256_Final(digest, &sha);
	memcpy(&hash, digest, sizeof hash);
	return hash;
}

/* A quorum queue adds its counts to a redelivery, and may sort the headers, so their hashes are added up. */
static uint64_t
hash_headers(const struct rmq_table *headers)
{
	struct rmq_buffer json = { 0 };
	uint64_t sum = 0;

	for (size_t i = 0; i < rmq_table_count(headers); i++) {
		char name[UINT8_MAX + 1];

		snprintf(name, sizeof name, "%.*s", RMQ_TEXT(rmq_table_name(headers, i)));
		if (strcmp(name, "x-delivery-count") == 0 || strcmp(name, "x-acquired-count") == 0)
			continue;
		json.len = 0;
		if (rmq_table_value_json(headers, name, &json))
			sum += hash_field(name, (struct rmq_bytes){ json.len, json.data });
	}
	rmq_buffer_free(&json);
	return sum;
}

/* Covers what policy_content() leaves out, because jobs without an id may differ in nothing else. */
static uint64_t
hash_details(const struct rmq_properties *p)
{
	uint64_t sum = hash_headers(p->headers) + p->timestamp * (UINT8_MAX + 1) + p->priority;

	sum += hash_field("content-type", p->content_type) + hash_field("content-encoding", p->content_encoding);
	return sum + hash_field("type", p->type) + hash_field("app-id", p->app_id) + hash_field("user-id", p->user_id);
}

uint64_t
finished_content(const struct task *t, const struct rmq_delivery *d, const struct rmq_properties *p, bool is_request)
{
	if (is_anonymous(t))
		return (policy_content(d, p) + 2 * hash_details(p)) | 1;
	return t->has_id || is_request ? policy_content(d, p) : 0;
}

void
finished_add(struct finished *f, const struct task *t, bool succeeded, int64_t now)
{
	if (t->content == 0 || (f->memory == NULL && (f->memory = calloc(f->places, sizeof *f->memory)) == NULL))
		return;
	f->count += f->memory[f->next].content == 0;
	f->memory[f->next].content = t->content;
	f->memory[f->next].succeeded = succeeded;
	f->memory[f->next].anonymous = is_anonymous(t);
	f->memory[f->next].ended_at = now;
	f->memory[f->next].timeout_ms = t->latest.timeout_ms;
	f->memory[f->next].count = t->latest.count;
	f->memory[f->next].queue = t->queue;
	memcpy(f->memory[f->next].id, t->label, sizeof t->label);
	f->next = (f->next + 1) % f->places;
}

static bool
is_equal(const struct finished_place *place, const struct task *t)
{
	return place->content == t->content && place->queue == t->queue && strcmp(place->id, t->label) == 0;
}

/*
 * Each delivery since the recorded one may have been held by a peer until its timeout.  The broker checks only
 * periodically, hence twice that.  A classic queue counts no deliveries.
 */
static bool
has_expired(const struct finished_place *place, const struct task *t)
{
	int64_t deliveries = MAX(t->latest.count - place->count, 1);

	return place->anonymous && (t->latest.since - place->ended_at) / deliveries > 2 * place->timeout_ms;
}

static void
forget(struct finished *f, struct finished_place *place)
{
	place->content = 0;
	f->count--;
}

bool
finished_take(struct finished *f, const struct task *t, bool *succeeded)
{
	if (t->content == 0)
		return false;
	for (size_t i = 0; f->count > 0 && i < f->places; i++) {
		struct finished_place *place = &f->memory[i];

		if (!is_equal(place, t))
			continue;
		forget(f, place);
		if (!has_expired(place, t)) {
			*succeeded = place->succeeded;
			return true;
		}
	}
	return false;
}

void
finished_forget_anonymous(struct finished *f, struct schedule *s)
{
	struct task *t;

	SCHEDULE_FOREACH(t, s)
		if (is_anonymous(t))
			t->content = 0;
	for (size_t i = 0; f->count > 0 && i < f->places; i++)
		if (f->memory[i].content != 0 && f->memory[i].anonymous)
			forget(f, &f->memory[i]);
}

/* Only the oldest delivery shows how long the timeout is.  Younger ones are taken back along with it. */
void
finished_note_timeout(struct schedule *s, int64_t now)
{
	int64_t oldest = now;
	struct task *t;

	SCHEDULE_FOREACH(t, s)
		if (t->latest.owned)
			oldest = MIN(oldest, t->latest.since);
	SCHEDULE_FOREACH(t, s)
		if (t->latest.owned)
			t->latest.timeout_ms = now - oldest;
}

void
finished_forget_equal(struct finished *f, struct schedule *s, const struct task *t)
{
	struct task *other = NULL;

	if (!is_anonymous(t) || t->content == 0)
		return;
	while ((other = schedule_find_disowned(s, t, other)) != NULL)
		other->content = 0;
	for (size_t i = 0; f->count > 0 && i < f->places; i++)
		if (is_equal(&f->memory[i], t))
			forget(f, &f->memory[i]);
}
