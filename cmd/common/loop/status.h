/* SPDX-License-Identifier: MIT */
/* status - the exit status for what a broker said */
#ifndef STATUS_H
#define STATUS_H

#include <rmq.h>

/* https://www.rabbitmq.com/amqp-0-9-1-reference#constants */
enum { REPLY_ACCESS_REFUSED = 403, REPLY_NOT_FOUND = 404, REPLY_LOCKED = 405, REPLY_NOT_IMPLEMENTED = 540 };

int	status_of(enum rmq_status);
/* "Unavailable" promises that nothing can have arrived: with a message in doubt it is "try again", with care. */
int	status_in_doubt(enum rmq_status, bool doubt);
/* Of a refusal with this reply code: no permission, no such queue or exchange, or something else. */
int	status_of_refusal(int code, int otherwise);

#endif
