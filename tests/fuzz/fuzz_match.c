/* SPDX-License-Identifier: MIT */
/* Conditions and JSON bodies.  The first line of the input is a condition, the rest a body. */

#include <jansson.h>

#include "fuzz.h"
#include "match/compare.h"
#include "match/condition.h"
#include "match/jsonscan.h"
#include "message/pairs.h"

/* jansson overlooks a NUL after a number or a literal. */
static void
check_body(struct rmq_bytes body)
{
	struct rmq_bytes value = jsonscan_document(body);
	json_t *reference = json_loadb(body.data, body.len, JSON_DECODE_ANY, NULL);

	FUZZ_CHECK(reference == NULL || value.data != NULL || memchr(body.data, '\0', body.len) != NULL);
	FUZZ_CHECK(value.data == NULL || compare_json_equal(value, value));
	json_decref(reference);
}

static bool
selects(const char *text, struct rmq_bytes body)
{
	static struct rmq_table *headers;
	static struct content content;
	struct selector_value value;
	const char *wrong;
	struct condition *condition;
	enum condition_verdict verdict;

	if (strstr(text, " in ") != NULL && strchr(text, '@') != NULL)	/* it could name a file to read */
		return false;
	condition = condition_parse(text, false, &wrong);
	FUZZ_CHECK((condition == NULL) == (wrong != NULL));
	if (condition == NULL)
		return false;
	if (headers == NULL)
		FUZZ_CHECK(pairs_add(&headers, "a:b:int=5") == NULL && pairs_add(&headers, "t:json=[{}]") == NULL);
	content_reset(&content);
	verdict = condition_evaluate(condition, &(struct rmq_properties){ .headers = headers },
	    &(struct rmq_delivery){ .body = body }, &content, &value);
	free(condition_describe(condition));
	condition_free(condition);
	return verdict == CONDITION_TRUE;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = fuzz_copy(data, size, 1), *negated;
	size_t len = strcspn(text, "\n");
	struct rmq_bytes body = { size - len, data + len };

	text[len] = '\0';
	check_body(body);
	FUZZ_CHECK(asprintf(&negated, "!%s", text) != -1);
	FUZZ_CHECK(!selects(text, body) || !selects(negated, body));
	free(negated);
	free(text);
	return 0;
}
