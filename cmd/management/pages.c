/* SPDX-License-Identifier: MIT */
/* See pages.h. */

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "management/api.h"
#include "management/pages.h"
#include "management/text.h"
#include "tool/escape.h"
#include "tool/tool.h"

enum { ROWS_PER_PAGE = 500, MAX_PAGES = 2000, MAX_PASSES = 3 };

struct listing {
	const char	*resource, *query, *glob;
	const char	*substring;	/* its first literal characters are in each wanted name */
	json_t		*rows;
};

/* The broker can filter by a substring, which saves pages. */
static json_t *
fetch_page(const struct listing *l, int number)
{
	static const char literal[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._";
	int len = (int)strspn(l->substring, literal);
	struct text query;
	json_t *page;

	fprintf(text_open(&query), "page=%d&page_size=%d&%s", number, ROWS_PER_PAGE, l->query);
	if (len > 0)
		fprintf(query.out, "&name=%.*s", len, l->substring);
	page = api_get(l->resource, text_close(&query));
	free(query.data);
	return page;
}

static void
add_rows(struct listing *l, const json_t *page)
{
	json_t *items = json_object_get(page, "items"), *row;
	size_t i;

	if (!json_is_array(items) || !json_is_integer(json_object_get(page, "page_count")))
		api_reject_reply(l->resource);
	json_array_foreach(items, i, row) {
		const char *name = json_string_value(json_object_get(row, "name"));

		if (name == NULL)
			api_reject_reply(l->resource);
		if (!api_is_own_row(l->resource, row))
			continue;
		if ((l->glob == NULL || fnmatch(l->glob, name, 0) == 0) && json_object_set(l->rows, name, row) == -1)
			text_check(NULL);
	}
}

/* False if the list shrank meanwhile: rows may then have moved to a page that was already read. */
static bool
read_pages(struct listing *l)
{
	json_int_t pages = 1, previous_count = 0, count;
	bool complete = true;

	for (int number = 1; number <= pages; number++) {
		json_t *page = fetch_page(l, number);

		if (page == NULL)
			return false;
		add_rows(l, page);
		if ((pages = json_integer_value(json_object_get(page, "page_count"))) > MAX_PAGES)
			tool_fail(EX_PROTOCOL, "cannot list more than %d %s", MAX_PAGES * ROWS_PER_PAGE, l->resource);
		count = json_integer_value(json_object_get(page, "filtered_count"));
		complete = complete && count >= previous_count;
		previous_count = count;
		json_decref(page);
	}
	return complete;
}

/* An empty list does not show which virtual host the broker answered for, but each one has exchanges. */
static void
check_vhost(void)
{
	json_t *page = api_get("exchanges", "page=1&page_size=1&disable_stats=true&columns=vhost");

	api_is_own_row("exchanges", json_array_get(json_object_get(page, "items"), 0));
	json_decref(page);
}

static json_t *
fetch(struct listing l)
{
	l.rows = text_check(json_object());
	for (int pass = 1; !read_pages(&l); pass++) {
		if (pass == MAX_PASSES) {
			tool_warn("warning: %s are being deleted, so the list may be incomplete", l.resource);
			break;
		}
		json_object_clear(l.rows);
	}
	if (json_object_size(l.rows) == 0 && api_vhost_has_slash())
		check_vhost();
	return l.rows;
}

json_t *
pages_fetch(const char *resource, const char *query, const char *glob)
{
	if (glob != NULL)
		escape_locale();
	return fetch((struct listing){ resource, query, glob, glob != NULL ? glob + strspn(glob, "*?") : "" });
}

/* Not by the row's own URL, which a proxy that decodes %2F would spoil. */
json_t *
pages_find(const char *resource, const char *query, const char *name)
{
	json_t *rows = fetch((struct listing){ resource, query, .substring = name });
	json_t *row = json_incref(json_object_get(rows, name));

	json_decref(rows);
	return row;
}
