/* SPDX-License-Identifier: MIT */
/*
 * What a session writes: methods, and records between them.
 */
#include <poll.h>

#include "session/record.h"
#include "session/session.h"

/* Methods of ours, but not in the middle of a record. */
static size_t
methods_to_write(const struct rmq *mq)
{
	return publisher_in_record(&mq->publisher) ? 0 : mq->connection.out.len;
}

static bool
has_records_to_write(const struct rmq *mq)
{
	const struct connection *c = &mq->connection;

	if (publisher_in_record(&mq->publisher))
		return true;
	return connection_usable(c) && mq->state >= SESSION_SETTING_UP && !session_blocked(mq) &&
	    publisher_has_output(&mq->publisher);
}

/* What the broker said before it hung up is the better reason. */
static void
cannot_write(struct rmq *mq)
{
	struct connection *c = &mq->connection;
	struct rmq_error e = c->cause;

	c->cause.status = RMQ_OK;
	if (!connection_input(c, POLLIN) || c->state == CONNECTION_REACHING ||
	    (mq->state != SESSION_LEAVING && c->in_end > c->in_start))
		return;
	c->cause = e;
	connection_lost(c);
}

static void
written(struct rmq *mq, size_t n, size_t methods)
{
	mq->connection.last_sent = rmq_now();
	mq->connection.stuck_since = 0;
	if (methods > n)
		methods = n;
	rmq_buffer_drop(&mq->connection.out, methods);
	connection_wipe(&mq->connection);
	publisher_sent(&mq->publisher, n - methods);
	movement_written(&mq->movement, mq->connection.last_sent, methods, n - methods);
	if (!movement_is_waiting(&mq->movement, WAIT_CONFIRM))
		limits_await_confirm(mq);
}

/* False: there is no more, or no room for it. */
static bool
write_some(struct rmq *mq)
{
	struct connection *c = &mq->connection;
	size_t methods = methods_to_write(mq);
	struct pieces pieces = { .n = 0 };
	ssize_t n;

	if (methods > 0)
		pieces.iov[pieces.n++] = (struct iovec){ c->out.data, methods };
	if (has_records_to_write(mq))
		publisher_gather(&mq->publisher, &pieces, publisher_in_record(&mq->publisher));
	n = transport_write(&c->transport, pieces.iov, pieces.n, &c->cause);
	if (n == -2)
		cannot_write(mq);
	if (n > 0)
		written(mq, (size_t)n, methods);
	if ((n == -1 || c->transport.full) && c->stuck_since == 0)
		c->stuck_since = rmq_now();
	return n > 0;
}

static bool
writes(const struct rmq *mq)
{
	const struct connection *c = &mq->connection;

	return c->state > CONNECTION_REACHING && c->state != CONNECTION_CLOSED && !c->transport.full &&
	    (methods_to_write(mq) > 0 || has_records_to_write(mq) || transport_holds_back(&c->transport));
}

void
write_all(struct rmq *mq)
{
	while (writes(mq) && write_some(mq))
		;
}

/* Returns the bytes from the point of writing to the end of a record; negative if more were written behind it. */
static int64_t
distance_to_end(const struct publisher *p, uint64_t record)
{
	int64_t bytes = -(int64_t)p->sent;

	if (record == p->unsent)
		return bytes + (int64_t)record_wire_size(p, record_at(p, record));
	while (++record < p->unsent)
		bytes -= (int64_t)record_wire_size(p, record_at(p, record));
	return bytes;
}

/* A full socket reports room only once much of it is free, so a moving upload also shows that the broker reads. */
void
write_sample(struct rmq *mq, int64_t now)
{
	const struct publisher *p = &mq->publisher;
	struct connection *c = &mq->connection;
	struct movement_upload upload = { .before_request = (int64_t)c->out.len };

	if (now < mq->movement.sample_at)
		return;
	upload.queued = transport_queued(&c->transport);
	if (c->out.len > 0 && publisher_in_record(p))
		upload.before_request += distance_to_end(p, p->unsent);
	if (publisher_awaits_confirm(p))
		upload.to_oldest_end = distance_to_end(p, p->first);
	if (movement_sample(&mq->movement, now, &upload) && c->stuck_since != 0)
		c->stuck_since = now;
	if (publisher_awaits_confirm(p) && c->heartbeat > 0)	/* Only heartbeats reveal a dead link meanwhile. */
		movement_allow(&mq->movement, record_size(record_at(p, p->first)), c->peer_heartbeat);
}
