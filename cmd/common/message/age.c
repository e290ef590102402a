/* SPDX-License-Identifier: MIT */
/* See age.h. */

#include <stdio.h>
#include <string.h>

#include "message/age.h"
#include "message/pairs.h"
#include "tool/quantity.h"

static bool
is_broker_spelling(const char *text)
{
	size_t digits = strspn(text, "0123456789");

	return digits > 0 && strlen(text) == digits + 1 && strchr("YMDhms", text[digits]) != NULL;
}

/* The broker compares queue arguments as text, so the equal ages 7d and 1w must both become 7D. */
const char *
age_add(struct rmq_table **table, const char *name, const char *text)
{
	static const int64_t day = 86400000;
	char converted[32];
	int64_t ms;

	if (is_broker_spelling(text))
		return pairs_add_typed(table, name, RMQ_STRING, text);
	/* In "1.5M" the unit could be a month or a minute, and a bare number could be anything. */
	if (strchr(text, 'M') != NULL || strpbrk(text, "wdhmsWDHS") == NULL || quantity_duration(text, &ms) != NULL ||
	    ms % 1000 != 0)
		return "not an age in whole seconds (90s, 1h30m, 7d, 6M, 1Y)";
	if (ms % day == 0)
		snprintf(converted, sizeof converted, "%jdD", (intmax_t)(ms / day));
	else
		quantity_format_duration(ms, converted, sizeof converted);
	return pairs_add_typed(table, name, RMQ_STRING, converted);
}
