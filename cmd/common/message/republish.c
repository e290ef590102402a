/* SPDX-License-Identifier: MIT */
/* See republish.h. */
#include <string.h>

#include "message/headers.h"
#include "message/origin.h"
#include "message/pause.h"
#include "message/republish.h"

static bool
is_user(struct rmq_bytes id, const char *user)
{
	return id.data != NULL && user != NULL && id.len == strlen(user) && memcmp(id.data, user, id.len) == 0;
}

static void
remove_broker_headers(struct rmq_table *headers, bool keep_deaths)
{
	static const char *const of_delivery[] = { "CC", "BCC", "x-delivery-count", "x-acquired-count" };

	if (!keep_deaths) {
		rmq_table_scrub(headers);
		rmq_table_remove(headers, RMQ_ORIGIN_KEYS);
		return;
	}
	for (size_t i = 0; i < sizeof of_delivery / sizeof *of_delivery; i++)
		rmq_table_remove(headers, of_delivery[i]);
}

struct rmq_table *
republish_prepare(struct rmq_properties *properties, const struct republish *how, struct rmq_error *error)
{
	struct rmq_table *headers = rmq_table_copy(properties->headers);
	bool own_id = is_user(properties->user_id, how->user);

	if (headers == NULL) {
		rmq_fail(error, RMQ_SYSTEM, 0, "out of memory");
		return NULL;
	}
	if ((how->origin != NULL && !origin_note(headers, properties->headers, how->origin, how->queue, error)) ||
	    (!own_id && !headers_set(headers, "x-origin-user-id", properties->user_id, error))) {
		rmq_table_free(headers);
		return NULL;
	}
	remove_broker_headers(headers, how->keep_deaths);
	pause_remove_expiration(properties, rmq_bytes(how->queue));
	if (!own_id)
		properties->user_id = (struct rmq_bytes){ 0 };
	properties->headers = headers;
	return headers;
}
