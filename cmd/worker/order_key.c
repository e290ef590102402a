/* SPDX-License-Identifier: MIT */
/* See order_key.h. */
#include <string.h>

#include "match/explicit.h"
#include "match/memory.h"
#include "tool/tool.h"
#include "worker/order_key.h"

enum { THOROUGH_SEARCHES = 64 };	/* limits the cost where many messages rightly lack the field */

static struct selector	 selector;
static const char	*field;
static const char	*header;	/* the name after "header:", which is taken literally; or NULL */

const char *
order_key_set(const struct opt *o, char *arg)
{
	const char *wrong = NULL;

	field = arg;
	header = field_has_prefix(arg) && *field_skip_prefix(arg) != '\0' ? field_skip_prefix(arg) : NULL;
	selector_free(&selector);
	if (header != NULL)
		selector_init_nested(&selector, header);
	else if (selector_is_regex(arg))
		wrong = selector_parse_last(&selector, arg);
	else
		wrong = explicit_parse(&selector, arg, strlen(arg));
	return wrong != NULL ? wrong : opt_string(o, arg);
}

/* A similar field causes the warning even if it cannot be suggested, as when it is part of a header. */
static void
warn_of_mistake(bool unreadable, const struct rmq_properties *p, const struct rmq_delivery *d)
{
	static uint64_t searches;
	static bool warned;
	const char *hint;

	if (warned)
		return;
	hint = explicit_hint(&selector, EXPLICIT_RAW_HEADERS | (searches++ < THOROUGH_SEARCHES ? EXPLICIT_THOROUGH : 0),
	    p, d);
	if ((warned = unreadable || selector.meant.name.len > 0))
		tool_warn("warning: --order-by does not order messages in which '%s' %s%s%s", field,
		    unreadable ? "cannot be read" : "is absent", unreadable ? selector_explain(&selector) : "", hint);
}

char *
order_key_of(const struct rmq_properties *p, const struct rmq_delivery *d)
{
	struct selector_value value = { SELECTED_NOTHING };

	if (header == NULL)
		value = selector_get(&selector, p, d);
	else if (rmq_table_has(p->headers, header))
		value = (struct selector_value){ SELECTED_STRING,
		    field_text(&(struct field){ .header = header }, p, d) };
	if (value.text.data != NULL)
		return explicit_is_null(value) ? NULL : match_allocated(strndup(value.text.data, value.text.len));
	if (value.kind != SELECTED_STRING && selector.kind != SELECTOR_REGEX)
		warn_of_mistake(value.kind != SELECTED_NOTHING, p, d);
	return NULL;
}
