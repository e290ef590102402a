/* SPDX-License-Identifier: MIT */
/* See complete.h. */

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "complete/complete.h"
#include "connect/connect.h"
#include "connect/context.h"
#include "connect/read_only.h"
#include "management/api.h"
#include "management/pages.h"
#include "management/text.h"
#include "tool/escape.h"
#include "tool/tool.h"

static const char queues[] = "queues", exchanges[] = "exchanges", contexts[] = "contexts";

static const struct {
	const char	*option, *resource;
} option_values[] = {
	{ "queue", queues }, { "reply-to", queues },
	{ "exchange", exchanges }, { "dead-letter-exchange", exchanges }, { "alternate-exchange", exchanges },
};

static const char *current;	/* the word at the cursor */
static const char *prefix;	/* the part of that word after any --option= */

static void
give_up(int number)
{
	(void)number;
	_exit(EX_UNAVAILABLE);
}

/* Prints a name if it fits the prefix.  Names with control characters could drive the terminal, and are left out. */
static void
offer(const char *name)
{
	char *safe = text_check(escape(name, strlen(name)));

	if (*name != '\0' && strncmp(name, prefix, strlen(prefix)) == 0 && strcmp(safe, name) == 0)
		printf("%.*s%s\n", (int)(prefix - current), current, name);
	free(safe);
}

[[noreturn]] static void
answer(const char *resource)
{
	const char *name;
	json_t *rows, *row;
	char glob[257];

	puts("names");
	fflush(stdout);
	if (resource == contexts) {
		context_list(offer);
		exit(EX_OK);
	}
	api_open(-1);
	snprintf(glob, sizeof glob, "%.*s*", (int)strcspn(prefix, "*?[\\"), prefix);
	rows = pages_fetch(resource, "disable_stats=true&columns=vhost,name", glob);
	alarm(0);
	json_object_foreach(rows, name, row)
		offer(name);
	json_decref(rows);
	exit(EX_OK);
}

static const char *
option_resource(const struct opt *o)
{
	for (size_t i = 0; o != NULL && o->name != NULL && i < sizeof option_values / sizeof *option_values; i++)
		if (o->set != NULL && strcmp(o->name, option_values[i].option) == 0)
			return option_values[i].resource;
	return NULL;
}

static const char *
operand_resource(const struct tool *tool, int position)
{
	if (strcmp(tool->name, "move") == 0)
		return position < 2 ? queues : NULL;
	if (tool->subcommand == NULL)
		return NULL;
	if (position == 0 || strstr(tool->operands, "...") != NULL)
		return strcmp(tool->name, "queue") == 0 ? queues : exchanges;
	return position == 1 && strstr(tool->subcommand, "bind") != NULL ? exchanges : NULL;
}

/* Returns the last option in a word like -vq or --queue=x, or NULL.  Sets *value to the offset of its value, or 0. */
static const struct opt *
find_option(const struct opt *const *groups, const char *word, size_t *value)
{
	const struct opt *o = NULL;
	size_t len = strcspn(word, "=");

	if (word[1] == '-') {
		*value = word[len] == '=' ? len + 1 : 0;
		return opt_find(groups, word + 2, len - 2);
	}
	for (len = 1; word[len] != '\0' && (o == NULL || o->arg == NULL); len++)
		o = opt_find_short(groups, word[len]);
	*value = word[len] != '\0' ? len : 0;
	return o;
}

/* Applies an option from the command line if it is a connection option; others might open files. */
static void
apply(const struct opt *o, const char *value)
{
	static const struct opt *const groups[] = { opt_connect, NULL };
	static struct opt_list kept;	/* option handlers keep pointers to these strings */
	int len = o->name != NULL ? (int)strcspn(o->name, "|") : 0;
	struct opt_error error = { 0 };
	struct text word;

	if (len == 0 || opt_find(groups, o->name, (size_t)len) != o)
		return;
	fprintf(text_open(&word), "--%.*s%s%s", len, o->name, value != NULL ? "=" : "", value != NULL ? value : "");
	if (opt_strings(&(struct opt){ .to = &kept }, text_close(&word)) != NULL ||
	    opt_parse(groups, 2, (char *[]){ word.data, word.data, NULL }, &error) == -1)
		exit(EX_USAGE);
}

/* Returns the kind of name that belongs at the cursor ("queues" or "exchanges"), or NULL. */
static const char *
find_resource(const struct tool *tool, char **words)
{
	const struct opt *o;
	bool options = true;
	int position = 0;
	size_t value;

	for (; *words != NULL; words++) {
		if (options && strcmp(*words, "--") == 0) {
			options = false;
		} else if (!options || **words != '-') {
			options = options && tool->name_operands;
			position++;
		} else if ((o = find_option(tool->groups, *words, &value)) != NULL) {
			if (value > 0 || o->arg == NULL || *o->arg == '[')
				apply(o, value > 0 ? *words + value : NULL);
			else if (*++words != NULL)
				apply(o, *words);
			else
				return option_resource(o);
		}
	}
	if (!options || *current != '-')
		return operand_resource(tool, position);
	o = find_option(tool->groups, current, &value);
	prefix += value;
	return value > 0 ? option_resource(o) : NULL;
}

[[noreturn]] static void
on_start(const struct tool *tool, char **arguments)
{
	const char *resource = find_resource(tool, arguments);

	tool_on_failure = NULL;
	if (resource != NULL)
		answer(resource);
	exit(EX_OK);
}

/* --context is completed right here, because it may precede the program's name. */
void
complete_prepare(const char *word, const char *previous)
{
	static const char option[] = "--context=";

	signal(SIGALRM, give_up);
	alarm(1);
	current = prefix = word;
	if (strncmp(word, option, strlen(option)) == 0)
		prefix += strlen(option);
	if (prefix != word || strcmp(previous, "--context") == 0)
		answer(contexts);
	connect_never_prompts = true;
	read_only_allow(true);
	tool_on_start = on_start;
}
