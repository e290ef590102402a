/* SPDX-License-Identifier: MIT */
/* Which messages a deletion keeps because its pattern is of another dialect. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "match/condition.h"

static const struct row {
	const char		*filter, *text;	/* the text is both the body and the routing key */
	enum condition_verdict	 verdict;
} rows[] = {
	{ "body!~^order", "order 1", CONDITION_DIALECT },
	{ "body!~^order", "an order", CONDITION_TRUE },
	{ "body!~^order", "^order", CONDITION_FALSE },
	{ "body!~^order*", "order 1", CONDITION_DIALECT },
	{ "body!~done$", "all done\r\n", CONDITION_DIALECT },
	{ "body!~done$", "done?", CONDITION_TRUE },
	{ "body!~*5\\$", "15", CONDITION_TRUE },
	{ "body!~^$", "", CONDITION_DIALECT },
	{ "body!~^\\*", "* item", CONDITION_DIALECT },
	{ "body!~^(order|invoice)", "invoice 1", CONDITION_DIALECT },
	{ "body!~^(order|invoice)$", "spam", CONDITION_TRUE },
	{ "body!~^orders?-\\d+-[0-9]{2}$", "order-123-45", CONDITION_DIALECT },
	{ "body!~^2026-..-01", "2026-06-01 up", CONDITION_DIALECT },
	{ "body!~^a[.-]b", "a.b", CONDITION_DIALECT },
	{ "body!=a.b|c", "a-b", CONDITION_TRUE },
	{ "body!~.*a.*b", "1a2b3", CONDITION_DIALECT },
	{ "body!~order\\|invoice", "order 1", CONDITION_DIALECT },
	{ "body!=eu|us", "us", CONDITION_DIALECT },
	{ "body!=eu|us", "aus", CONDITION_TRUE },
	{ "body!=$", "x", CONDITION_TRUE },
	{ "body!~MSH|*", "PID|MSH", CONDITION_TRUE },
	{ "body!~MSH|*", "MSH|1", CONDITION_FALSE },
	{ "body!~a||b", "a", CONDITION_TRUE },
	{ "body!~*.*", "name", CONDITION_TRUE },
	{ "body!~order.#", "order.new", CONDITION_TRUE },
	{ "body!~\"^x\"", "x", CONDITION_TRUE },
	{ "body~^x", "x", CONDITION_FALSE },
	{ ".a!~^x", "{\"a\":\"xy\"}", CONDITION_DIALECT },
	{ ".a!~^x", "{}", CONDITION_TRUE },
	{ "routing-key!~order.*", "orders", CONDITION_TRUE },
	{ "routing-key!~order.*", "order.a.b", CONDITION_FALSE },
	{ "routing-key!~order.#", "order", CONDITION_DIALECT },
	{ "routing-key!~order.#", "orders.new", CONDITION_TRUE },
	{ "routing_key!=#.eu.#", "a.eu", CONDITION_DIALECT },
	{ "routing-key!=.#", ".a", CONDITION_DIALECT },
	{ "routing-key!=order.*", "order.a.b", CONDITION_DIALECT },
	{ "routing-key!~a.*|b.*", "b.new", CONDITION_DIALECT },
	{ "routing-key!~.*order.*", "new-order-1", CONDITION_DIALECT },
	{ "routing-key!~.*order.*", "spam", CONDITION_TRUE },
	{ "routing-key!~.*", "spam", CONDITION_TRUE },
	{ "routing-key!~com.acme.*", "com.acmex", CONDITION_TRUE },
	{ "routing-key!~*$", "spam", CONDITION_TRUE },
	{ "body!~(?i)^order", "ORDER 1", CONDITION_DIALECT },
	{ "body!~(?i)^order", "an order", CONDITION_TRUE },
	{ "body!~(?i)^[a-c]\\[x]", "B[X]", CONDITION_DIALECT },
	{ "body!~(?i)^\xc3\xa4r", "\xc3\x84R", CONDITION_DIALECT },
	{ "body!~(?i)*order*|*invoice*", "Invoice", CONDITION_DIALECT },
	{ "body!~(?i)", "x", CONDITION_TRUE },
	{ "body!~*order*|*invoice*", "an invoice", CONDITION_DIALECT },
	{ "body!~*order*\\|*invoice*", "an order", CONDITION_DIALECT },
	{ "body!~*order* | *invoice*", "order", CONDITION_DIALECT },
	{ "body!~(*order*|*invoice*)", "invoice", CONDITION_DIALECT },
	{ "body!~@(*order* | *invoice*)", "order", CONDITION_DIALECT },
	{ "body!~@(*order* | *invoice*)", "spam", CONDITION_TRUE },
	{ "body!~*(a)|*(b)", "plan (b)", CONDITION_DIALECT },
	{ "body!~order*|invoice*", "an order", CONDITION_TRUE },
	{ "body!~*|ERROR|*", "an ERROR", CONDITION_TRUE },
	{ "body!~a*|1*|b*", "a", CONDITION_TRUE },
	{ "body!=order*", "orders", CONDITION_DIALECT },
	{ "body!=order*", "reorder", CONDITION_TRUE },
	{ "body!=*/*", "text/plain", CONDITION_TRUE },
	{ "body!=text/*", "text/plain", CONDITION_DIALECT },
	{ "routing-key!=prod,staging", "staging", CONDITION_DIALECT },
	{ "routing-key!=prod,staging", "test", CONDITION_TRUE },
	{ "routing-key!=prod,staging", "production", CONDITION_TRUE },
	{ "routing-key!=prod,staging", "prod,staging", CONDITION_FALSE },
	{ "!routing-key=a, b", "b", CONDITION_DIALECT },
	{ "routing-key!=a;b", "a", CONDITION_DIALECT },
	{ "routing-key!=a | b", "a", CONDITION_DIALECT },
	{ "routing-key!=a or b", "b", CONDITION_DIALECT },
	{ "routing-key!=a OR b", "a", CONDITION_DIALECT },
	{ "routing-key!={a,b*}", "big", CONDITION_DIALECT },
	{ "routing-key!~{a,b?}", "by", CONDITION_DIALECT },
	{ "routing-key!=a,b?", "by", CONDITION_TRUE },
	{ "routing-key!=[\"a\",\"b\"]", "a", CONDITION_DIALECT },
	{ "routing-key!~[prod,staging]", "prod", CONDITION_DIALECT },
	{ "routing-key!=('a', 'b')", "b", CONDITION_DIALECT },
	{ "routing-key!=\"a\",\"b\"", "b", CONDITION_DIALECT },
	{ "routing-key!=\xc3\xa4,\xc3\xb6", "\xc3\xb6", CONDITION_DIALECT },
	{ "routing-key!~x[a,b],y", "xb", CONDITION_DIALECT },
	{ "routing-key!~x[a,b,c]", "b", CONDITION_TRUE },
	{ "routing-key!~[a,b]-[c,d]", "a", CONDITION_TRUE },
	{ "routing-key!=\"a,b\"", "a", CONDITION_TRUE },
	{ "routing-key:string!=a,b", "a", CONDITION_TRUE },
	{ "routing-key!=not paid", "paid", CONDITION_TRUE },
	{ "routing-key!=text/plain; charset=utf-8", "text/plain", CONDITION_TRUE },
	{ "routing-key!=a,-", "a", CONDITION_TRUE },
	{ "routing-key!=a,", "a", CONDITION_TRUE },
	{ "routing-key!=[a]", "a", CONDITION_TRUE },
	{ "routing-key!=[]", "", CONDITION_TRUE },
	{ "routing-key!=[", "", CONDITION_TRUE },
	{ "routing-key!=", "a", CONDITION_TRUE },
	{ "routing-key!=7,8", "007", CONDITION_TRUE },
	{ "body!=a,b", "a", CONDITION_TRUE },
	{ ".a!=1,2", "{\"a\":2.0}", CONDITION_DIALECT },
	{ ".a!=x,null", "{\"a\":null}", CONDITION_DIALECT },
	{ ".a!=[\"x\", \"y\"]", "{\"a\":\"y\"}", CONDITION_DIALECT },
	{ ".a!=[\"x\",\"y\"]", "{\"a\":[\"x\"]}", CONDITION_TRUE },
	{ ".a!=\"x,y\"", "{\"a\":\"x\"}", CONDITION_TRUE },
};

static void
verdicts_of_a_deletion(void **state)
{
	(void)state;
	for (const struct row *r = rows; r < rows + sizeof rows / sizeof *rows; r++) {
		const struct rmq_delivery d = { .body = rmq_bytes(r->text), .routing_key = rmq_bytes(r->text) };
		struct selector_value value;
		const char *wrong;
		struct condition *c = condition_parse(r->filter, false, &wrong);

		assert_non_null(c);
		c->deletes = true;
		if (condition_evaluate(c, NULL, &d, &(struct content){ 0 }, &value) != r->verdict)
			fail_msg("%s on '%s'", r->filter, r->text);
		condition_free(c);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(verdicts_of_a_deletion) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
