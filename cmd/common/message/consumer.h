/* SPDX-License-Identifier: MIT */
/* consumer - what a subscription asks of its queue, as users say */
#ifndef CONSUMER_H
#define CONSUMER_H

#include <rmq.h>

#include "tool/opt.h"

#define STREAM_OFFSET "x-stream-offset"	/* https://www.rabbitmq.com/docs/streams#consuming */

/* --consumer-priority, --consume-arg */
extern const struct opt opt_consumer[];
extern struct rmq_table *consumer_arguments;	/* NULL: none */

#endif
