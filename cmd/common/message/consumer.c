/* SPDX-License-Identifier: MIT */
/* See consumer.h.  https://www.rabbitmq.com/docs/consumer-priority */
#include <stdio.h>

#include "message/consumer.h"
#include "message/pairs.h"

static opt_set set_priority;

struct rmq_table *consumer_arguments;

const struct opt opt_consumer[] = {
	{ .help = "Subscription" },
	{ 0, "consumer-priority", "N", set_priority, NULL,
	    "consumer priority; the broker prefers consumers with a higher number (default: 0)",
	    .min = INT32_MIN, .max = INT32_MAX },
	{ 0, "consume-arg", "NAME=VALUE", pairs_set_argument, &consumer_arguments,
	    "argument of the subscription; NAME:TYPE=VALUE for other types than string, number and boolean",
	    .many = true },
	{ 0 }
};

static const char *
set_priority(const struct opt *o, char *arg)
{
	int64_t n = 0;
	const struct opt it = { .to = &n, .min = o->min, .max = o->max };
	const char *wrong = opt_number(&it, arg);
	char text[24];

	snprintf(text, sizeof text, "%jd", (intmax_t)n);
	return wrong != NULL ? wrong : pairs_add_typed(&consumer_arguments, "x-priority", RMQ_INT64, text);
}
