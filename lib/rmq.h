/* SPDX-License-Identifier: MIT */
/*
 * rmq - RabbitMQ (AMQP 0-9-1) for a program that must not lose a message
 *
 * One struct rmq is one session with a broker: it connects, declares what it
 * was told to, publishes with confirms, consumes with acknowledgements, and
 * when the connection is lost it finds a broker again and repeats all that is
 * not settled.  A session belongs to one thread.
 *
 * Nothing here blocks, prints, exits, or reads the environment.  The caller
 * owns the loop:
 *
 *	struct rmq *mq = rmq_open(&config);
 *
 *	rmq_declare_queue(mq, &(struct rmq_queue){ .name = "tasks" });
 *	rmq_publish(mq, &message, &why);
 *	while (!rmq_failed(mq) && rmq_counts(mq).unsettled > 0) {
 *		struct pollfd p;
 *		int ms = rmq_prepare(mq, &p);
 *
 *		poll(&p, 1, ms);
 *		rmq_io(mq, p.revents);
 *		while (rmq_next(mq, &event))
 *			;
 *	}
 *	rmq_free(mq);
 *
 * Errors: a session keeps the first error that it cannot mend.  From then on
 * rmq_failed() is true, every call does nothing, and rmq_error() says what
 * happened in one line without a newline, a full stop or a secret.  Texts that
 * come from a broker are raw bytes: escape them before a terminal sees them.
 *
 * Memory: what is handed in is copied before the call returns, except what
 * struct rmq_config points to (URIs, hints, strings), which must outlive the
 * session.  What is handed out is borrowed: it lives until the next rmq_io()
 * on the same session.  Large bodies alone can change hands without a copy:
 * see "given" of struct rmq_message, and rmq_take_body().
 *
 * Times are milliseconds; a negative limit means "for ever".
 *
 * This header includes the everyday parts:
 *
 *	rmq_session.h	rmq_open(), rmq_prepare(), rmq_io(), rmq_next(), rmq_close(), rmq_free()
 *	rmq_topology.h	rmq_declare_queue(), rmq_declare_exchange(), rmq_bind()
 *	rmq_publish.h	rmq_publish(), rmq_counts()
 *	rmq_consume.h	rmq_consume(), rmq_ack(), rmq_nack()
 *
 * Include rmq_probe.h to count, probe, purge or delete, and rmq_tuning.h to
 * adapt the prefetch or to scan a queue.
 */
#ifndef RMQ_H
#define RMQ_H

#include <rmq_consume.h>
#include <rmq_publish.h>
#include <rmq_session.h>
#include <rmq_topology.h>

#endif
