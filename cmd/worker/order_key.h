/* SPDX-License-Identifier: MIT */
/* order_key - a message's value of the field that --order-by names */
#ifndef WORKER_ORDER_KEY_H
#define WORKER_ORDER_KEY_H

#include <rmq.h>

#include "tool/opt.h"

opt_set	order_key_set;	/* checks the field, and stores it like opt_string() */
/* Returns the key, which the caller frees, or NULL if the message has none. */
char	*order_key_of(const struct rmq_properties *properties, const struct rmq_delivery *delivery);

#endif
