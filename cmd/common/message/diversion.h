/* SPDX-License-Identifier: MIT */
/* diversion - warns when binding our temporary queue to an exchange takes messages away from other queues */
#ifndef MESSAGE_DIVERSION_H
#define MESSAGE_DIVERSION_H

#include <rmq.h>

/*
 * Warns if the exchange routes each message to only one queue, or has an alternate exchange.  Call it after RMQ_READY,
 * for an exchange that was declared with .describe set.
 */
void	diversion_warn(const struct rmq *mq, const char *exchange);

#endif
