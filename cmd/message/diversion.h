/* SPDX-License-Identifier: MIT */
/* diversion - tells users when a listener's binding takes messages away from other queues */
#ifndef MESSAGE_DIVERSION_H
#define MESSAGE_DIVERSION_H

#include <rmq.h>

/* After RMQ_READY, for an exchange that was declared with "describe".  Silent if nothing is known. */
void	diversion_warn(const struct rmq *mq, const char *exchange);

#endif
