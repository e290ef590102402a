/* SPDX-License-Identifier: MIT */
/* The answers that the broker owes us, in the order of asking, and the time that it has for the next one. */
#include <stdlib.h>
#include <string.h>

#include "session/session.h"

enum { HURRIED_LIMIT = 5000 };

/*
 * For the next answer.  A node that says nothing more on the first connection leaves time for the other ones.  Only a
 * consumer's close proves anything, and a scan's requeues many messages first.
 */
static int64_t
answer_limit(const struct rmq *mq)
{
	int64_t limit = mq->config.reply_limit;

	if (mq->state == SESSION_LEAVING && parking_holds_many(mq))
		return limit;
	if (!mq->was_ready && mq->share < limit)
		limit = mq->share;
	if (mq->hurried && limit > HURRIED_LIMIT)
		limit = HURRIED_LIMIT;
	if (mq->closing && (mq->hurried || !consume_any(mq)) && limit > LEAVE_LIMIT)
		limit = LEAVE_LIMIT;
	return limit;
}

void
awaited_hurry(struct rmq *mq)
{
	if (mq->nawaited > 0)
		movement_shorten(&mq->movement, WAIT_REPLY, rmq_now(), answer_limit(mq));
}

void
rmq_hurry(struct rmq *mq)
{
	rmq_hurry_within(mq, mq->config.reply_limit);
}

void
rmq_hurry_within(struct rmq *mq, int64_t limit_ms)
{
	if (mq->hurried)
		return;
	mq->hurried = true;
	movement_hurry(&mq->movement, rmq_now(), mq->draining ? 0 : limit_ms);
	awaited_hurry(mq);
}

int64_t
rmq_await_deliveries(struct rmq *mq)
{
	mq->draining = true;
	movement_hurry(&mq->movement, rmq_now(), 0);
	return mq->movement.received_at;
}

static void
begin_waiting(struct rmq *mq)
{
	movement_start(&mq->movement, WAIT_REPLY, rmq_now(), answer_limit(mq));
}

/* A reply's number is its method's and one, but for this one: https://www.rabbitmq.com/docs/e2e */
amqp_method_number_t
awaited_reply(amqp_method_number_t asked)
{
	return asked == AMQP_EXCHANGE_UNBIND_METHOD ? AMQP_EXCHANGE_UNBIND_OK_METHOD : asked + 1;
}

bool
awaited_add(struct rmq *mq, amqp_method_number_t asked, struct step *step)
{
	size_t size = mq->awaited_size == 0 ? 8 : 2 * mq->awaited_size;
	struct awaited *awaited;

	if (mq->nawaited == mq->awaited_size) {
		if ((awaited = reallocarray(mq->awaited, size, sizeof *awaited)) == NULL)
			return session_no_memory(mq);
		mq->awaited = awaited;
		mq->awaited_size = size;
	}
	mq->awaited[mq->nawaited++] = (struct awaited){ .reply = awaited_reply(asked), .step = step,
	    .asked_at = rmq_now() };
	if (!mq->connection.guessing)
		begin_waiting(mq);
	return true;
}

bool
awaited_ask(struct rmq *mq, amqp_method_number_t id, void *method, struct step *step)
{
	return awaited_add(mq, id, step) && session_put(mq, id, method);
}

struct awaited *
awaited_first(struct rmq *mq, amqp_method_number_t reply)
{
	for (size_t i = 0; i < mq->nawaited; i++)
		if (mq->awaited[i].reply == reply)
			return &mq->awaited[i];
	return NULL;
}

/* These two are said by the queue, so what the channel itself answers may come before. */
static bool
may_be_late(amqp_method_number_t reply)
{
	return reply == AMQP_BASIC_CONSUME_OK_METHOD || reply == AMQP_BASIC_CANCEL_OK_METHOD;
}

/* All others come in the order of asking. */
struct awaited *
awaited_now(struct rmq *mq, amqp_method_number_t reply)
{
	for (size_t i = 0; i < mq->nawaited; i++) {
		if (mq->awaited[i].reply == reply)
			return &mq->awaited[i];
		if (!may_be_late(mq->awaited[i].reply))
			break;
	}
	return NULL;
}

struct awaited
awaited_take(struct rmq *mq, struct awaited *a)
{
	struct awaited taken = *a;
	int64_t took = rmq_now() - taken.asked_at;

	if (taken.reply == AMQP_CHANNEL_OPEN_OK_METHOD)
		mq->open_took = took;
	else if (took < mq->fastest_reply && taken.reply != AMQP_CHANNEL_CLOSE_OK_METHOD)
		mq->fastest_reply = took;
	mq->nawaited--;
	memmove(a, a + 1, (size_t)(mq->awaited + mq->nawaited - a) * sizeof *a);
	movement_end(&mq->movement, WAIT_REPLY);
	if (mq->nawaited > 0)
		begin_waiting(mq);
	return taken;
}

/*
 * The fastest reply has waited least for a busy broker.  Those to channel.open and channel.close do not count, because
 * a pooling proxy sends them itself.  The others can all be held up behind a declaration that waits for its queue.
 */
int64_t
rmq_answer_time(const struct rmq *mq)
{
	enum { DECLARE_MS = 250 };
	int64_t tcp = mq->connection.transport.round_trip, most = mq->open_took + DECLARE_MS;
	int64_t took = mq->fastest_reply < most ? mq->fastest_reply : most;

	return mq->fastest_reply != SESSION_NEVER && took > tcp ? took : tcp;
}
