/* SPDX-License-Identifier: MIT */
/* See movement.h. */
#include <sys/param.h>

#include "session/movement.h"

enum {
	SAMPLE_MS = 500, OVERSLEPT_MS = 1000,
	INSPECTION_RENEWAL_MS = 5000,
	IN_FLIGHT_MS = 2000, RECENT_MS = 4000, RECENT_BYTES = 16 << 20,
	LEAST_BYTES_PER_S = 8000, MAX_ALLOWANCE_S = 600,
	HEARTBEAT_SLACK_MS = 5000	/* a healthy RabbitMQ can be silent for a whole interval */
};

void
movement_init(struct movement *m, int64_t now)
{
	*m = (struct movement){ .slept_at = now, .wake_at = now, .woke_at = now, .least_ahead = INT64_MAX };
	movement_end(m, WAIT_READY);
	movement_disconnected(m);
}

void
movement_disconnected(struct movement *m)
{
	for (enum movement_wait wait = WAIT_REPLY; wait < WAIT_KINDS; wait++)
		movement_end(m, wait);
	m->has_published = m->starved = false;
	m->after_methods = m->silent_ms = m->message_ms = 0;
	m->sample_at = MOVEMENT_NEVER;
}

static void
schedule_sample(struct movement *m, int64_t now)
{
	if (m->has_published && m->sample_at == MOVEMENT_NEVER)
		m->sample_at = now + SAMPLE_MS;
}

void
movement_start(struct movement *m, enum movement_wait wait, int64_t now, int64_t limit_ms)
{
	movement_start_fixed(m, wait, limit_ms < 0 ? MOVEMENT_NEVER : now + limit_ms);
	if (limit_ms < 0 || wait == WAIT_READY || wait == WAIT_UNBLOCK)
		return;
	m->timers[wait].started_at = now;
	m->timers[wait].renewal_ms = wait == WAIT_INSPECTION ? MIN(limit_ms, INSPECTION_RENEWAL_MS) : limit_ms;
	m->timers[wait].upload_ahead = -1;
	schedule_sample(m, now);
}

void
movement_start_fixed(struct movement *m, enum movement_wait wait, int64_t deadline)
{
	m->timers[wait] = (struct movement_timer){ .deadline = deadline };
}

void
movement_shorten(struct movement *m, enum movement_wait wait, int64_t now, int64_t limit_ms)
{
	struct movement_timer *t = &m->timers[wait];

	t->deadline = MIN(t->deadline, now + limit_ms);
	t->renewal_ms = MIN(t->renewal_ms, limit_ms);
}

void
movement_end(struct movement *m, enum movement_wait wait)
{
	movement_start_fixed(m, wait, MOVEMENT_NEVER);
}

void
movement_hurry(struct movement *m, int64_t now, int64_t limit_ms)
{
	m->hurried_at = now;
	m->hurried_limit_ms = limit_ms;
}

void
movement_allow(struct movement *m, size_t message_size, int64_t heartbeat_ms)
{
	struct movement_timer *t = &m->timers[WAIT_CONFIRM];

	if (t->deadline == MOVEMENT_NEVER || t->upload_ahead != 0 || t->allowance_ms > 0)
		return;
	t->allowance_ms = 1000 * (int64_t)MIN(message_size / LEAST_BYTES_PER_S, MAX_ALLOWANCE_S);
	t->max_silence_ms = heartbeat_ms + HEARTBEAT_SLACK_MS;
}

int64_t
movement_deadline(const struct movement *m, enum movement_wait wait)
{
	const struct movement_timer *t = &m->timers[wait];

	return MAX(t->deadline, MIN(t->deadline + t->allowance_ms, m->heard_at + t->max_silence_ms));
}

static void
renew(struct movement *m, enum movement_wait wait, int64_t moved_at)
{
	struct movement_timer *t = &m->timers[wait], *ready = &m->timers[WAIT_READY];
	int64_t deadline = moved_at + t->renewal_ms;

	if (t->renewal_ms == 0)
		return;
	if (wait == WAIT_REPLY && m->hurried_limit_ms > 0)
		deadline = MIN(deadline, MAX(t->started_at, m->hurried_at) + m->hurried_limit_ms);
	t->deadline = MAX(t->deadline, deadline);
	if (wait == WAIT_REPLY)
		ready->deadline = MAX(ready->deadline, deadline);
}

void
movement_sleep(struct movement *m, int64_t now, int64_t wake_at)
{
	m->slept_at = now;
	m->wake_at = MAX(now, wake_at);
}

static void
stand_still(struct movement *m, int64_t ms)
{
	m->hurried_at += ms;
	m->heard_at += ms;
	for (struct movement_timer *t = m->timers; t < m->timers + WAIT_KINDS; t++)
		if (t->deadline != MOVEMENT_NEVER) {
			t->started_at += ms;
			t->deadline += ms;
		}
}

void
movement_wake(struct movement *m, int64_t now, bool unread, size_t bytes_read)
{
	if (unread || now - OVERSLEPT_MS > m->wake_at)
		stand_still(m, now - m->woke_at);
	else if (m->starved)
		m->silent_ms += now - m->slept_at;
	m->woke_at = m->slept_at = now;
	if (bytes_read == 0)
		return;
	m->heard_at = now;
	m->message_ms += m->silent_ms;
	if (m->recent_ms > RECENT_MS || m->recent_bytes > RECENT_BYTES) {
		m->recent_ms /= 2;
		m->recent_bytes /= 2;
	}
	m->recent_ms += m->silent_ms;
	m->recent_bytes += (int64_t)bytes_read;
	m->silent_ms = 0;
	m->starved = false;
}

void
movement_received(struct movement *m, int64_t read_at, bool returned)
{
	m->received_at = read_at;
	renew(m, WAIT_REPLY, read_at);
	renew(m, WAIT_INSPECTION, read_at);
	if (returned)
		renew(m, WAIT_CONFIRM, read_at);
}

void
movement_caught_up(struct movement *m, int64_t now, bool in_message)
{
	m->caught_up_at = now;
	m->starved = in_message;
}

int64_t
movement_message_ended(struct movement *m)
{
	int64_t ms = m->message_ms;

	m->message_ms = 0;
	return ms;
}

int64_t
movement_capacity(const struct movement *m, int64_t round_trip_ms)
{
	return m->recent_ms == 0 ? INT64_MAX : m->recent_bytes * (IN_FLIGHT_MS + 2 * round_trip_ms) / m->recent_ms;
}

void
movement_written(struct movement *m, int64_t now, size_t method_bytes, size_t message_bytes)
{
	m->after_methods = (method_bytes > 0 ? 0 : m->after_methods) + (int64_t)message_bytes;
	m->has_published = m->has_published || message_bytes > 0;
	if (message_bytes > 0)
		schedule_sample(m, now);
}

void
movement_confirmed(struct movement *m)
{
	m->least_ahead = INT64_MAX;
}

/*
 * The first sample of a wait shows no movement, because the bytes may have left long before it.  Once nothing is ahead,
 * that stays so: what enters the send queue later, such as a heartbeat, is behind the answer's cause.
 */
static bool
sample_wait(struct movement *m, enum movement_wait wait, int64_t now, int64_t ahead)
{
	struct movement_timer *t = &m->timers[wait];
	bool moved = MAX(ahead, 0) < t->upload_ahead;

	if (t->upload_ahead == 0)
		return false;
	t->upload_ahead = MAX(ahead, 0);
	if (moved)
		renew(m, wait, now);
	if (moved && wait == WAIT_CONFIRM && t->upload_ahead < m->least_ahead) {
		m->least_ahead = t->upload_ahead;
		m->uploaded_at = now;
	}
	if (t->upload_ahead > 0)
		schedule_sample(m, now);
	return moved;
}

bool
movement_sample(struct movement *m, int64_t now, const struct movement_upload *upload)
{
	int64_t to_request = upload->before_request > 0 ? upload->before_request : -m->after_methods;
	bool moved;

	m->sample_at = MOVEMENT_NEVER;
	moved = sample_wait(m, WAIT_REPLY, now, upload->queued + to_request);
	moved = sample_wait(m, WAIT_INSPECTION, now, upload->queued + to_request) || moved;
	return sample_wait(m, WAIT_CONFIRM, now, upload->queued + upload->to_oldest_end) || moved;
}
