/* SPDX-License-Identifier: MIT */
/* See worker/autodelete.h. */
#include "connect/connect.h"
#include "worker/autodelete.h"

/* The passive declaration keeps the second one from creating a queue that was deleted. */
static void
start(struct autodelete *a, const struct rmq_config *config, const char *queue)
{
	a->mq = connect_open(config);
	rmq_declare_queue(a->mq, &(struct rmq_queue){ .name = queue, .declare = RMQ_FIND });
	rmq_probe_queue(a->mq, queue);
}

static enum autodelete_answer
interpret(const struct rmq_refusal *r)
{
	if (rmq_refusal_differs(r, "auto_delete"))
		return AUTODELETE_YES;
	return rmq_refusal_flags_match(r) ? AUTODELETE_NO : AUTODELETE_UNKNOWN;
}

void
autodelete_probe(struct autodelete *a, const struct rmq_config *config, const char *queue)
{
	struct rmq_event e;

	while (a->mq != NULL && rmq_next(a->mq, &e)) {
		if (e.type == RMQ_ANSWERED && rmq_refusal_differs(e.refusal, "durable")) {
			a->transient = true;
			rmq_declare_queue(a->mq,
			    &(struct rmq_queue){ .name = queue, .declare = RMQ_MAKE, .transient = true });
		} else if (e.type == RMQ_ANSWERED || (e.type == RMQ_READY && a->transient)) {
			a->answer = e.code == 0 ? AUTODELETE_NO : interpret(e.refusal);
			rmq_close(a->mq);
		} else if (e.type == RMQ_CLOSED)
			autodelete_free(a);
	}
	if (a->mq != NULL && rmq_failed(a->mq)) {
		if (a->answer == AUTODELETE_PENDING)
			a->answer = interpret(&rmq_error(a->mq)->refusal);
		autodelete_free(a);
	}
	if (a->mq == NULL && a->answer == AUTODELETE_PENDING)
		start(a, config, queue);
}

bool
autodelete_is_quorum(const struct rmq_delivery *d)
{
	return rmq_has_header(d->properties, "x-delivery-count") ||
	    rmq_has_header(d->properties, "x-acquired-count");
}

void
autodelete_free(struct autodelete *a)
{
	rmq_free(a->mq);
	a->mq = NULL;
}
