/* SPDX-License-Identifier: MIT */
/* Dates, quantities, ages, headers and commands: what is accepted is in range, and survives being printed. */

#include <time.h>

#include "fuzz.h"
#include "match/hooks.h"
#include "message/age.h"
#include "message/pairs.h"
#include "tool/quantity.h"

static void
check_quantities(const char *text)
{
	char printed[32];
	int64_t value, again;

	if (quantity_duration(text, &value) == NULL) {
		quantity_format_duration(value, printed, sizeof printed);
		FUZZ_CHECK(quantity_duration(printed, &again) == NULL && again == value);
	}
	if (quantity_size(text, &value) == NULL) {
		quantity_format_size(value, printed, sizeof printed);
		FUZZ_CHECK(quantity_size(printed, &again) == NULL && again == value);
	}
	FUZZ_CHECK(quantity_ttl(text, &value) != NULL || value >= 0);
	FUZZ_CHECK(quantity_rate(text, &value) != NULL || value > 0);
	FUZZ_CHECK(quantity_pace(text, &value) != NULL || value > 0);
}

static void
check_date(const char *text)
{
	struct rmq_date date, again;
	struct tm tm;
	char printed[32];

	FUZZ_CHECK(!rmq_date_parse_clock(text, &tm) || !rmq_date_parse(text, &date));
	if (!rmq_date_parse(text, &date) || date.seconds > INT32_MAX)
		return;
	strftime(printed, sizeof printed, "%FT%TZ", gmtime_r(&(time_t){ (time_t)date.seconds }, &tm));
	FUZZ_CHECK(rmq_date_parse(printed, &again) && again.seconds == date.seconds && date.nanoseconds < 1000000000);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = fuzz_copy(data, size, 1);
	struct rmq_table *table = NULL;

	check_quantities(text);
	check_date(text);
	FUZZ_CHECK(pairs_add_argument(&table, text) != NULL || rmq_table_count(table) == 1);
	FUZZ_CHECK(age_add(&table, "age", text) != NULL || rmq_table_has(table, "age"));
	FUZZ_CHECK(opt_hooks[1].set(&opt_hooks[1], text) != NULL || hooks_options()->judge[0] != NULL);
	rmq_table_free(table);
	free(text);
	return 0;
}
