/* SPDX-License-Identifier: MIT */
/* Which values look like a list or another kind of pattern, and which similar ones do not. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "match/notation.h"

#define ASSERT_NOTATION(expected, ...) assert_notation(expected, (const char *const[]){ __VA_ARGS__, NULL })

static void
assert_notation(enum notation expected, const char *const *filters)
{
	for (; *filters != NULL; filters++) {
		const char *wrong;
		struct condition *c = condition_parse(*filters, false, &wrong);

		assert_non_null(c);
		if (notation_of(c) != expected)
			fail_msg("%s", *filters);
		condition_free(c);
	}
}

static void
regular_expressions(void **state)
{
	(void)state;
	ASSERT_NOTATION(NOTATION_REGEX, "body!~^order", "body!~done$", "body!~^$", "body!~^(order|invoice)",
	    "body!~.*a.*b", "body!~order.*", "type!~.*order.*", "body!~(?i)order", ".a!~^x", "id!~\\d+", "id!~[0-9]+",
	    "id!~[0-9]{4}", "type!~order.+", "type!=^a", "!ce:type~^a", "key!~order\\..*",
	    "body!~*\\border\\b*");
	ASSERT_NOTATION(NOTATION_OURS, "routing-key!~order.*", "type!~[^a]*", "body!~*$5*", "body!~*x^2*", "unit!=$",
	    "body!~*.pdf", "body!~\"^x\"", "type:string!=^a");
}

static void
lists(void **state)
{
	(void)state;
	ASSERT_NOTATION(NOTATION_LIST, "env!=a,b", "!env=a, b", "env!=a;b", "env!=a | b", "env!=a OR b", "env!={a,b*}",
	    "env!~[prod,staging]", "env!=('a', 'b')", "env!=\"a\",\"b\"", ".a!=1,2", "body!=eu|us",
	    "body!~order\\|invoice", "body!~@(*order* | *invoice*)", "routing-key!~a.*|b.*", "env!=a\nb",
	    "!env in a,b;c", "!env in a\tb", "!env in a b", "!env in a,b c", "!env in \"a\" \"b\"", "!env in \"a,b",
	    "!env in a,@file", "!body in a b", "!env matches a,b", "!env matches ^a,b$");
	ASSERT_NOTATION(NOTATION_SLASHES, "!env matches /a|b/", "!body matches /a/i");
	ASSERT_NOTATION(NOTATION_OURS, "!env in a , b", "!env in \"a b\",O'Neil", "!env in a@b", "!env matches a{1,3}",
	    "!env matches [^,]", "!body matches a,b", "!path matches /api/v1", "!path matches /");
	ASSERT_NOTATION(NOTATION_JSON_LIST, "env!=[\"a\",\"b\"]", ".a!=[1,2]");
	ASSERT_NOTATION(NOTATION_OURS, "body!=a,b", "body!~*this or that*", "env!=\"a,b\"", ".a!=\"x,y\"",
	    ".a:json!=[1,2]", ".a!={\"x\":1,\"y\":2}", ".a!=[1]", "env!=not paid", "env!=",
	    "!env in a,b", "!env in a,\"b;c\"", "!env matches ^a|b");
}

static void
topic_patterns_and_globs(void **state)
{
	(void)state;
	ASSERT_NOTATION(NOTATION_TOPIC, "routing-key!~order.#", "routing_key!=#.eu", "routing-key!=#");
	ASSERT_NOTATION(NOTATION_GLOB, "type!=order*", "routing-key!=*.eu", "body!=*error*", "!type in a,b*");
	ASSERT_NOTATION(NOTATION_OURS, "channel!=#general", "language!=C#", "type!~order*", "accept!=\"*/*\"", "!type",
	    "n>5", "!ce:type~order*");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(regular_expressions),
		cmocka_unit_test(lists),
		cmocka_unit_test(topic_patterns_and_globs),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
