/* SPDX-License-Identifier: MIT */
/* See pages.h. */

#include <stdlib.h>
#include <string.h>

#include "management/api.h"
#include "management/pages.h"
#include "management/text.h"
#include "tool/glob.h"
#include "tool/tool.h"

enum { ROWS_PER_PAGE = 500, MAX_PAGES = 2000, MAX_PASSES = 3 };
enum { FILTER_SIZE = 1024 };	/* RabbitMQ 4.3 refuses a longer regular expression */

struct api_listing {
	const char	*resource, *query;
	const char	*glob, *name;	/* a row is kept if its name matches either, or if both are NULL */
	json_t		*rows;
};

static const char literal[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._";

/* The broker is asked to filter by a literal part of the name or glob, so that fewer pages are needed. */
static json_t *
fetch_page(const struct api_listing *l, int number)
{
	const char *substring = l->glob != NULL ? l->glob + strspn(l->glob, "*?") : l->name != NULL ? l->name : "";
	int len = (int)strspn(substring, literal);
	struct text query;
	json_t *page;

	fprintf(text_open(&query), "page=%d&page_size=%d&%s", number, ROWS_PER_PAGE, l->query);
	if (len > 0)
		fprintf(query.out, "&name=%.*s", len, substring);
	page = api_get(l->resource, text_close(&query));
	free(query.data);
	return page;
}

static bool
is_wanted(const struct api_listing *l, const char *name)
{
	if (l->name != NULL && strcmp(l->name, name) == 0)
		return true;
	return l->glob != NULL ? glob_matches(rmq_bytes(name), l->glob) : l->name == NULL;
}

static void
add_rows(struct api_listing *l, const json_t *items)
{
	json_t *row;
	size_t i;

	if (!json_is_array(items))
		api_reject_reply(l->resource);
	json_array_foreach(items, i, row) {
		const char *name = json_string_value(json_object_get(row, "name"));

		if (name == NULL)
			api_reject_reply(l->resource);
		if (!api_is_own_row(l->resource, row))
			continue;
		if (is_wanted(l, name) && json_object_set(l->rows, name, row) == -1)
			text_check(NULL);
	}
}

static json_t *
try_get(const char *resource, const char *query, int64_t end)
{
	return api_send(&(struct api_request){ .method = "GET", .resource = resource, .query = query, .no_retry = true,
	    .end = end }, &(struct rmq_error){ 0 });
}

/* Replaces the rows with those of a single request.  On failure, it leaves them alone and returns false. */
static bool
read_unpaged(struct api_listing *l, int64_t end)
{
	json_t *items = try_get(l->resource, l->query, end);
	bool ok = json_is_array(items);

	if (ok) {
		json_decref(l->rows);
		l->rows = text_check(json_object());
		add_rows(l, items);
	}
	json_decref(items);
	return ok;
}

/* Reads every page.  Returns false if the list shrank meanwhile, as rows may have moved to a page already read. */
static bool
read_pages(struct api_listing *l)
{
	json_int_t pages = 1, previous_count = 0, count;
	bool complete = true;

	for (int number = 1; number <= pages; number++) {
		json_t *page = fetch_page(l, number);

		if (page == NULL)
			return false;
		if (!json_is_integer(json_object_get(page, "page_count")))
			api_reject_reply(l->resource);
		add_rows(l, json_object_get(page, "items"));
		if ((pages = json_integer_value(json_object_get(page, "page_count"))) > MAX_PAGES)
			tool_fail(EX_PROTOCOL, "cannot list more than %d %s", MAX_PAGES * ROWS_PER_PAGE, l->resource);
		count = json_integer_value(json_object_get(page, "filtered_count"));
		complete = complete && count >= previous_count;
		previous_count = count;
		json_decref(page);
		/* Without statistics, each page costs the broker about as much as the whole list. */
		if (number == 1 && pages > 1 && strstr(l->query, "disable_stats=true") != NULL && read_unpaged(l, 0))
			break;
	}
	return complete;
}

/*
 * Checks that the broker answers about our virtual host.  An empty list cannot show that, so this lists an exchange, of
 * which every virtual host has some.
 */
static void
check_vhost(void)
{
	json_t *page = api_get("exchanges", "page=1&page_size=1&disable_stats=true&columns=vhost");

	api_is_own_row("exchanges", json_array_get(json_object_get(page, "items"), 0));
	json_decref(page);
}

static json_t *
fetch(struct api_listing l)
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
	return fetch((struct api_listing){ resource, query, .glob = glob });
}

json_t *
pages_match(const char *resource, const char *query, const char *glob)
{
	return fetch((struct api_listing){ resource, query, .glob = glob, .name = glob });
}

json_t *
pages_with_prefix(const char *resource, const char *query, const char *prefix)
{
	struct text glob;
	json_t *rows;

	for (text_open(&glob); *prefix != '\0'; prefix++)
		fprintf(glob.out, "%s%c", strchr("*?[\\", *prefix) != NULL ? "\\" : "", *prefix);
	putc('*', glob.out);
	rows = pages_fetch(resource, query, text_close(&glob));
	free(glob.data);
	return rows;
}

/* The list is searched only if the row's own URL fails, as it does behind a proxy that decodes %2F. */
json_t *
pages_find(const char *resource, const char *query, const char *name)
{
	struct rmq_error error;
	json_t *row = api_find(resource, name, query, 0, &error), *rows;

	if (row != NULL)
		return row;
	api_fail_if_unavailable(resource, &error);
	rows = fetch((struct api_listing){ resource, query, .name = name });
	row = json_incref(json_object_get(rows, name));
	json_decref(rows);
	return row;
}

json_t *
pages_try(const char *resource, const char *query, int64_t end)
{
	struct api_listing l = { .resource = resource, .query = query };

	return read_unpaged(&l, end) ? l.rows : NULL;
}

/* Makes a regular expression of the literal parts of as many globs as fit, and returns their number: at least one. */
static int
make_filter(char filter[static FILTER_SIZE], char **globs)
{
	struct text text;
	int n, len = 0;

	text_open(&text);
	for (n = 0; globs[n] != NULL; n++) {
		fputs(n > 0 ? "%7C" : "", text.out);
		for (const char *c = globs[n]; *c != '\0' && *c != '['; c++)
			if (strchr(literal, *c) != NULL)
				fprintf(text.out, "%c%s", *c, strchr(literal, c[1]) == NULL ? ".*" : "");
		if (n > 0 && ftell(text.out) >= FILTER_SIZE)
			break;
		len = (int)ftell(text.out);
	}
	snprintf(filter, FILTER_SIZE, "%.*s", len, text_close(&text));
	free(text.data);
	return n;
}

/* Adds the rows that match the filter.  Returns the number of pages of the unfiltered list, or 0 on failure. */
static int
try_filtered(struct api_listing *l, const char *filter, int max_pages, int64_t deadline)
{
	int total = 0;
	bool ok = true;

	for (int number = 1, pages = 1; ok && number <= pages && number <= max_pages; number++) {
		struct text text;
		json_t *page, *items;
		/* Until a listing has worked, half of the time is left for requests by name. */
		int64_t end = json_object_size(l->rows) > 0 ? deadline : (rmq_now() + deadline) / 2;

		fprintf(text_open(&text), "page=%d&page_size=%d&%s&use_regex=true&name=%s", number, ROWS_PER_PAGE,
		    l->query, filter);
		page = try_get(l->resource, text_close(&text), end);
		ok = json_unpack(page, "{s:i,s?i,s:o}", "page_count", &pages, "total_count", &total,
		    "items", &items) == 0;
		if (ok)
			add_rows(l, items);
		json_decref(page);
		free(text.data);
	}
	return !ok ? 0 : total > 0 ? (total - 1) / ROWS_PER_PAGE + 1 : MAX_PAGES;
}

/* Many globs need several filters.  The whole list is read instead if that takes no more requests. */
json_t *
pages_try_matching(const char *resource, const char *query, char **globs, int max_pages, int64_t deadline)
{
	struct api_listing l = { resource, query, .rows = text_check(json_object()) };
	char filter[FILTER_SIZE], **end = globs;
	int n, all_pages;

	while (*end != NULL)
		end++;
	do {
		n = make_filter(filter, globs);
		globs += n;
		all_pages = try_filtered(&l, filter, max_pages, deadline);
	} while (globs < end && (end - globs) / n < all_pages);
	if (globs < end && all_pages > 0)
		try_filtered(&l, "", all_pages, deadline);
	return l.rows;
}
