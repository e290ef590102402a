/* SPDX-License-Identifier: MIT */
/* See settler.h. */
#include <string.h>

#include "consumer/settler.h"

enum { SOFT_LIMIT = 32, COMMIT_MS = 200 };

bool
settler_send(struct settler *s, const struct consumer_host *host, const struct settlement *frame, bool defer)
{
	if (defer)
		return rmq_buffer_add(&s->deferred, frame, sizeof *frame) || host->no_memory(host->mq);
	s->burst++;
	s->settled_at = rmq_now();
	s->requeued = s->requeued || frame->requeue;
	return host->settle(host->mq, frame);
}

void
settler_release(struct settler *s, const struct consumer_host *host)
{
	struct settlement frame;

	for (size_t at = 0; at < s->deferred.len; at += sizeof frame) {
		memcpy(&frame, s->deferred.data + at, sizeof frame);
		settler_send(s, host, &frame, false);
	}
	s->deferred.len = 0;
}

void
settler_committed(struct settler *s)
{
	s->burst = 0;
}

/* Sends basic.qos, whose reply shows that the channel has read all acks, and then gives the queue time to commit. */
bool
settler_may_close(struct settler *s, const struct consumer_host *host, bool linger)
{
	if (!s->barrier_sent) {
		if (s->settled_at == 0 || (s->burst < SOFT_LIMIT && !linger))
			return true;
		s->barrier_sent = true;
		host->request(host->mq, AMQP_BASIC_QOS_METHOD, &(amqp_basic_qos_t){ 0 }, NULL);
		return false;
	}
	if (s->close_at == 0)
		s->close_at = rmq_now() + COMMIT_MS;
	return rmq_now() >= s->close_at;
}

void
settler_reset(struct settler *s)
{
	rmq_buffer_free(&s->deferred);
	*s = (struct settler){ 0 };
}
