/* SPDX-License-Identifier: MIT */
/* diversion - tells when binding our temporary queue to an exchange takes messages away from other queues */
#ifndef MESSAGE_DIVERSION_H
#define MESSAGE_DIVERSION_H

#include <rmq_probe.h>

/* Says how a binding to the exchange takes messages away, or returns NULL.  The text is valid until the next call. */
const char *diversion_describe(const char *exchange, struct rmq_exchange_facts facts);
/*
 * Warns if the exchange routes each message to only one queue, or has an alternate exchange.  Call it after RMQ_READY,
 * for an exchange that was declared with .describe set.
 */
void	diversion_warn(const struct rmq *mq, const char *exchange);

#endif
