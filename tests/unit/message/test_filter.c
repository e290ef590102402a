/* SPDX-License-Identifier: MIT */
/* Filters: each way to ask, every name, and what is no filter. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "match/match.h"
#include "message/field.h"

static struct rmq_table *headers;
static struct rmq_properties properties;
static struct rmq_delivery delivery;

static void
set(const char *name, enum rmq_type type, const char *value)
{
	struct rmq_error error;

	assert_true(rmq_table_set(headers, name, type, value, &error));
}

static int
set_up(void **state)
{
	(void)state;
	headers = rmq_table_new();
	set("customer", RMQ_STRING, "17");
	set("n", RMQ_INT32, "-5");
	set("paid", RMQ_BOOL, "true");
	set("list", RMQ_JSON, "[1]");
	set("type", RMQ_STRING, "a header");
	set("empty", RMQ_STRING, "");
	properties = (struct rmq_properties){ .headers = headers, .type = rmq_bytes("order"),
	    .message_id = rmq_bytes("m1"), .has = RMQ_HAS_PRIORITY, .priority = 3 };
	delivery = (struct rmq_delivery){ .exchange = rmq_bytes(""), .routing_key = rmq_bytes("shop.orders.new") };
	return 0;
}

static int
tear_down(void **state)
{
	(void)state;
	rmq_table_free(headers);
	return 0;
}

/* Filters live as long as their program. */
static bool
fits(const char *text)
{
	static struct match_list one[100], *next = one;
	const struct opt o = { .to = next };
	char *arg = strdup(text);

	assert_null(match_add(&o, arg));
	free(arg);
	return match_all(next++, &properties, &delivery);
}

static void
assert_all(const char *const *texts, bool expected)
{
	for (; *texts != NULL; texts++)
		if (fits(*texts) != expected)
			fail_msg("%s: %s", *texts, expected ? "does not fit" : "fits");
}

static void
each_way_to_ask(void **state)
{
	static const char *const yes[] = { "customer=17", "n=-5", "paid=true", "empty=", "customer", "list", "!none",
	    "customer!=18", "none!=18", "list!=[2]", "customer~1*", "customer~[0-9]7", "customer!~2*", "!customer=18",
	    "!customer!=17", "empty~", NULL };
	static const char *const no[] = { "customer=1", "customer=177", "customer=", "none=", "none", "!customer", "!list",
	    "customer!=17", "list=1", "list!=1", "customer~1", "none~*", "customer!~1?", "Customer=17", "empty!=",
	    NULL };

	(void)state;
	assert_all(yes, true);
	assert_all(no, false);
}

static void
names_of_properties_and_headers(void **state)
{
	static const char *const yes[] = { "type=order", "message-type=order", "message_type=order",
	    "header:type=a header", "message-id=m1", "message_id=m1", "priority=3", "exchange=", "redelivered=false",
	    "routing-key~*.orders.*", "!timestamp", "!delivery-mode", "!header:priority", "!app_id", NULL };
	static const char *const no[] = { "header:message-id", "header:type=order", "header:header:type", "expiration",
	    "timestamp=0", "messageid", "message-i", "message-id2", NULL };

	(void)state;
	assert_all(yes, true);
	assert_all(no, false);
}

static void
what_has_no_properties(void **state)
{
	static struct match_list all;
	const struct opt o = { .to = &all };
	char key[] = "routing-key~shop*", type[] = "type";

	(void)state;
	assert_null(match_add(&o, key));
	assert_true(match_all(&all, NULL, &delivery));
	assert_null(match_add(&o, type));
	assert_false(match_all(&all, NULL, &delivery));
	assert_true(match_all(&all, &properties, &delivery));
}

static void
what_is_no_filter(void **state)
{
	static char wrong[][12] = { "", "!", "=x", "!=x", "~x", "header:", "header:=x" };
	static struct match_list all;
	const struct opt o = { .to = &all };
	char name[300];

	(void)state;
	for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
		assert_string_equal(match_add(&o, wrong[i]), "has no name");
	memset(name, 'x', sizeof name);
	name[256] = '\0';
	assert_string_equal(match_add(&o, name), "too long: at most 255 bytes");
}

static void
fields_that_go(void **state)
{
	struct field f;

	(void)state;
	assert_null(field_find(&f, "exchange"));
	assert_false(field_can_go(&f));
	assert_null(field_find(&f, "customer"));
	assert_true(field_can_go(&f));
	field_remove(&f, &properties, headers);
	assert_true(fits("!customer"));
	field_remove(&f, &properties, NULL);
	assert_null(field_find(&f, "type"));
	field_remove(&f, &properties, headers);
	assert_true(fits("!type") && fits("header:type"));
	assert_null(field_find(&f, "priority"));
	field_remove(&f, &properties, headers);
	assert_true(fits("!priority"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(each_way_to_ask, set_up, tear_down),
		cmocka_unit_test_setup_teardown(names_of_properties_and_headers, set_up, tear_down),
		cmocka_unit_test_setup_teardown(what_has_no_properties, set_up, tear_down),
		cmocka_unit_test_setup_teardown(what_is_no_filter, set_up, tear_down),
		cmocka_unit_test_setup_teardown(fields_that_go, set_up, tear_down),
	};

	return cmocka_run_group_tests_name("filter", tests, NULL, NULL);
}
