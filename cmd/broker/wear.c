/* SPDX-License-Identifier: MIT */
/* See broker/wear.h. */
#include <string.h>

#include "broker/version.h"
#include "broker/wear.h"
#include "message/headers.h"

/* Does a return by basic.nack count in this queue?  Its machine may be older than the node that we speak to. */
static bool
counts(const struct rmq *mq, const struct rmq_table *headers)
{
	return !version_reaches(mq, 4, 3) || !headers_have(headers, "x-acquired-count");
}

/* Since 4.3 a queue drops at any return what has failed more often than it allows, and that comes along from others. */
static bool
died_of_failures(const struct rmq_table *headers)
{
	struct rmq_bytes why;

	return headers_have(headers, "x-acquired-count") && rmq_table_string(headers, "x-last-death-reason", &why) &&
	    why.len == strlen("delivery_limit") && memcmp(why.data, "delivery_limit", why.len) == 0;
}

enum wear
wear_of(struct rmq *mq, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error e = { 0 };
	bool by_returns;

	if (!d->redelivered || !rmq_decode_properties(mq, d, &p, &e))
		return FRESH;
	if (headers_number(p.headers, "x-delivery-count", INT64_MAX) < (died_of_failures(p.headers) ? 1 : WORN))
		return FRESH;
	by_returns = counts(mq, p.headers) || headers_have(p.headers, "x-last-death-queue");
	return by_returns ? WORN_BY_RETURNS : WORN_BY_FAILURES;
}
