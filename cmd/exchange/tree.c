/* SPDX-License-Identifier: MIT */
/* See tree.h. */

#include <langinfo.h>
#include <stdlib.h>
#include <string.h>

#include "exchange/routes.h"
#include "exchange/tree.h"
#include "management/text.h"

enum { MAX_DEPTH = 8 };

static const struct style {
	const char	*branch, *last_branch, *trunk, *arrow;
} ascii = { "|- ", "`- ", "|  ", "-> " }, unicode = { "├─ ", "└─ ", "│  ", "→ " };

struct tree {
	const json_t		*exchanges;
	const struct style	*style;
	json_t			*expanded;		/* its keys are the exchanges already drawn */
	bool			 is_last[MAX_DEPTH];	/* per level: the current branch is the last one */
};

static void
print_attributes(const json_t *exchange)
{
	const char *policy = text_member(exchange, "policy");

	fputs(" (", stdout);
	text_print(exchange != NULL ? text_member(exchange, "type") : "missing", true);
	if (json_is_false(json_object_get(exchange, "durable")))
		fputs(", transient", stdout);
	if (json_is_true(json_object_get(exchange, "auto_delete")))
		fputs(", auto-delete", stdout);
	if (json_is_true(json_object_get(exchange, "internal")))
		fputs(", internal", stdout);
	if (*policy != '\0')
		fputs(json_object_get(exchange, "policy_error") != NULL ? ", unreadable policy " : ", policy ", stdout);
	text_print(policy, true);
	putchar(')');
}

static void
print_word(const char *word)
{
	if (word == NULL || *word == '\0')
		return;
	text_print(word, true);
	putchar(' ');
}

static void
print_branch(const struct tree *t, const json_t *binding, size_t depth)
{
	char *arguments = routes_arguments(binding);

	for (size_t level = 0; level < depth; level++)
		fputs(t->is_last[level] ? "   " : t->style->trunk, stdout);
	fputs(t->is_last[depth] ? t->style->last_branch : t->style->branch, stdout);
	if (json_object_get(binding, "destination") == NULL) {
		text_print(text_member(binding, "note"), true);
		return;
	}
	print_word(text_member(binding, "note"));
	print_word(text_member(binding, "routing_key"));
	print_word(arguments);
	print_word(text_member(binding, "remark"));
	fputs(t->style->arrow, stdout);
	print_word(text_member(binding, "destination_type"));
	text_print(text_member(binding, "destination"), true);
	free(arguments);
}

static void
print_exchange(struct tree *t, const char *name, size_t depth)
{
	const json_t *exchange = json_object_get(t->exchanges, name), *binding;
	const json_t *bindings = json_object_get(exchange, "bindings");
	size_t i;

	print_attributes(exchange);
	if (depth == MAX_DEPTH || json_object_get(t->expanded, name) != NULL) {
		puts(json_array_size(bindings) > 0 ? " ..." : "");
		return;
	}
	putchar('\n');
	if (json_object_set(t->expanded, name, json_true()) == -1)
		text_check(NULL);
	json_array_foreach(bindings, i, binding) {
		t->is_last[depth] = i + 1 == json_array_size(bindings);
		print_branch(t, binding, depth);
		if (strcmp(text_member(binding, "destination_type"), "queue") == 0 ||
		    json_object_get(binding, "note") != NULL)
			putchar('\n');
		else
			print_exchange(t, text_member(binding, "destination"), depth + 1);
	}
}

void
tree_print(const json_t *exchanges, const char *root, json_t *expanded)
{
	struct tree t = {
		.exchanges = exchanges,
		.style = strcmp(nl_langinfo(CODESET), "UTF-8") == 0 ? &unicode : &ascii,
		.expanded = expanded,
	};

	text_print(*root != '\0' ? root : "''", true);
	print_exchange(&t, root, 0);
}
