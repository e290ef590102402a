/* SPDX-License-Identifier: MIT */
/*
 * The options of hooks.h.  A command runs without a shell: blanks separate its words, and a word that starts with a
 * quote extends to the matching quote.  Quotes inside a word are kept, as jq needs them in .status=="ok".
 */

#include <stdlib.h>
#include <string.h>

#include "match/hooks.h"
#include "match/memory.h"
#include "tool/tool.h"

static const char blanks[] = " \t\r\n";
static struct hooks_config config = { .timeout_ms = 30000 };

#define HOOKS(transform_is_common) \
	{ .help = "Commands that select or transform" }, \
	{ 0, "judge", "COMMAND", hooks_set_command, &config.judge, \
	    "only messages for which COMMAND, given the body, exits with 0; status 1 excludes a message" }, \
	{ 0, "transform", "COMMAND", hooks_set_command, &config.transform, "pipe each body through COMMAND", \
	    .common = (transform_is_common) }, \
	{ 'P', "jobs", "N", opt_number, &config.jobs, \
	    "run --judge and --transform for N messages at once, keeping their order (default: 1)", \
	    .min = 1, .max = HOOKS_MAX_JOBS }, \
	{ 0, "command-timeout", "SECS", opt_seconds, &config.timeout_ms, \
	    "time limit for one run of --judge or --transform (default: 30)", .min = 1, .max = INT64_MAX }

const struct opt opt_hooks[] = { HOOKS(false), { 0 } };
const struct opt opt_hooks_of_move[] = { HOOKS(true), { 0 } };

const struct hooks_config *
hooks_options(void)
{
	return &config;
}

void
hooks_check_options(void)
{
	if (config.jobs > 0 && config.judge == NULL && config.transform == NULL)
		tool_usage("-P (--jobs) needs --judge or --transform");
}

static bool
is_shell_operator(const char *word)
{
	return word[strspn(word, "|&<>")] == '\0' || strncmp(word, ">/", 2) == 0 || strncmp(word, "2>", 2) == 0;
}

/* Terminates the word at the cursor and advances past it.  Returns NULL, or what is wrong. */
static const char *
read_word(char **cursor, char **word)
{
	char *start = *cursor;
	bool quoted = *start == '"' || *start == '\'';
	char *end = quoted ? strchr(start + 1, *start) : start + strcspn(start, blanks);

	if (quoted && (end == NULL || strchr(blanks, end[1]) == NULL))
		return "a word that starts with a quote must end with it";
	*word = start + quoted;
	*cursor = end + (*end != '\0');
	*end = '\0';
	return !quoted && is_shell_operator(start) ? "runs without a shell; for a pipeline use sh -c '...'" : NULL;
}

/* Splits an option's argument into an argv.  The pointers and the words share one allocation. */
const char *
hooks_set_command(const struct opt *o, char *arg)
{
	size_t size = strlen(arg) + 1, slots = size / 2 + 1, count = 0;
	char ***to = o->to, **argv = match_allocated(calloc(1, slots * sizeof *argv + size));
	char *cursor = memcpy(argv + slots, arg, size);
	const char *wrong = NULL;

	free(*to);
	*to = argv;
	while (wrong == NULL && *(cursor += strspn(cursor, blanks)) != '\0')
		wrong = read_word(&cursor, &argv[count++]);
	return count == 0 ? "not a command" : wrong;
}
