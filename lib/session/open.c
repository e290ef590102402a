/* SPDX-License-Identifier: MIT */
/* A session begins, and lets go of all that it had. */
#include <stdlib.h>

#include "session/session.h"

enum { FIRST_LIMIT = 10000, REPLY_LIMIT = 30000 };	/* ms */

static void
set_defaults(struct rmq_config *c)
{
	if (c->first_limit == 0)
		c->first_limit = FIRST_LIMIT;
	if (c->retry_limit == 0)
		c->retry_limit = RMQ_DEFAULT_RETRY_MS;
	if (c->nack_limit == 0)
		c->nack_limit = c->retry_limit;
	if (c->reply_limit == 0)
		c->reply_limit = REPLY_LIMIT;
	if (c->max_message == 0)
		c->max_message = 128 << 20;
	if (c->product == NULL)
		c->product = RMQ_PRODUCT;
}

struct rmq *
rmq_open(const struct rmq_config *config)
{
	struct rmq *mq = calloc(1, sizeof *mq);

	if (mq == NULL)
		return NULL;
	if ((mq->headers = rmq_table_new()) == NULL || (mq->consumers = consume_new(mq)) == NULL) {
		rmq_table_free(mq->headers);
		free(mq);
		return NULL;
	}
	TAILQ_INIT(&mq->steps);
	parking_init(mq);
	mq->config = *config;
	set_defaults(&mq->config);
	init_amqp_pool(&mq->pool, 4096);
	init_amqp_pool(&mq->event_pool, 4096);
	mq->fastest_reply = mq->ready_at = SESSION_NEVER;
	connection_init(&mq->connection, &mq->config);
	publisher_init(&mq->publisher, &mq->config);
	movement_init(&mq->movement, rmq_now());
	movement_start(&mq->movement, WAIT_READY, rmq_now(), mq->config.first_limit);
	mq->login.end = mq->login.renew_at = SESSION_NEVER;
	recovery_attempt(mq);
	return mq;
}

void
rmq_free(struct rmq *mq)
{
	if (mq == NULL)
		return;
	connection_free(&mq->connection);
	publisher_free(&mq->publisher);
	steps_free(mq);
	orders_free(mq);
	consumers_free(mq->consumers);
	parking_reset(mq);
	rmq_buffer_free(&mq->content.method);
	rmq_buffer_free(&mq->content.header);
	rmq_buffer_free(&mq->content.body);
	rmq_table_free(mq->headers);
	empty_amqp_pool(&mq->pool);
	empty_amqp_pool(&mq->event_pool);
	free(mq->awaited);
	return_exchange_free(mq);
	queue_lookup_free(mq);
	rmq_buffer_free(&mq->events);
	free(mq);
}
