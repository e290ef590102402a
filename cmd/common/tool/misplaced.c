/* SPDX-License-Identifier: MIT */
/* See misplaced.h. */

#include <stdlib.h>
#include <string.h>

#include "tool/cmdline.h"
#include "tool/foreign.h"
#include "tool/misplaced.h"

enum reaction { IGNORE, WARN, REFUSE };

/* For AMQP URLs only.  They are not parsed, because a malformed one reveals its password too. */
static bool
has_password(const char *urls)
{
	const char *colon = NULL, *p = strstr(urls, "://");

	if (strcasestr(urls, "amqp://") == NULL && strcasestr(urls, "amqps://") == NULL)
		return false;
	for (; *p != '\0'; p++) {
		if (strncmp(p, "://", strlen("://")) == 0)
			colon = NULL;
		else if (*p == ':' && colon == NULL)
			colon = p;
		else if (*p == '@' && colon != NULL && p > colon + 1)
			return true;
	}
	return strstr(urls, "password=") != NULL;
}

/* This also finds a URL that is attached to -u, or that has white space. */
static void
refuse_password(const struct opt *const *groups, char *operands[])
{
	for (; *operands != NULL && strcmp(*operands, "--") != 0; operands++) {
		const char *urls = opt_peek_value(groups, 'u', operands);

		if (urls != NULL && has_password(urls))
			tool_usage("a misplaced -u or --url would publish its password: "
			    "put it before all other words, or put -- before them all to send it as text");
	}
}

/* A log line may well quote a command such as "tar -c -f", or begin with an option, as "--port=80 is busy" does. */
static enum reaction
react_in_message(const char *word)
{
	bool is_unlike_text = word[1] == '-' ? strpbrk(word, " \t\n\v\f\r") == NULL : strchr("qeul", word[1]) != NULL;

	return is_unlike_text ? REFUSE : WARN;
}

/* Many commands have a short option like one of ours. */
static enum reaction
react_in_command(const struct tool *tool, const struct opt *const *groups, const char *word)
{
	if (word[1] != '-')
		return IGNORE;
	if (tool->refuses_late_options)
		return REFUSE;
	return opt_find(groups, word + 2, strcspn(word + 2, "="))->hint_if_late && !tool_has_terminal() ? IGNORE : WARN;
}

static void
report(const char *word, enum reaction reaction, bool in_command)
{
	int len = (int)strcspn(word, "=");

	if (reaction == REFUSE && in_command)
		tool_warn("'%.*s' is misplaced: put it before the command, or put -- there to give it to the command",
		    len, word);
	else if (reaction == REFUSE)
		tool_warn("'%.*s' is misplaced: put it before all other words, "
		    "or put -- before them all to send it as text", len, word);
	else if (in_command)
		tool_warn("warning: '%.*s' is given to the command, not to %s: "
		    "move it before the command, or put -- there to silence this", len, word, tool_name());
	else
		tool_warn("warning: '%.*s' is not read as an option: options go before all other words", len, word);
}

void
misplaced_check(const struct tool *tool, const struct opt *const *groups, const char *command, char *argv[], int first)
{
	const struct opt *const foreign[] = { foreign_options(command), NULL };
	enum reaction strongest = IGNORE;
	const char *culprit = NULL;

	if (!tool->runs_operands)
		refuse_password(groups, argv + first);
	for (char **word = argv + first; *word != NULL && strcmp(*word, "--") != 0; word++) {
		enum reaction reaction;

		if (!opt_is_option(groups, *word) || opt_is_option(foreign, *word))
			continue;
		reaction = tool->runs_operands ? react_in_command(tool, groups, *word) : react_in_message(*word);
		if (reaction > strongest) {
			strongest = reaction;
			culprit = *word;
		}
	}
	if (culprit == NULL)
		return;
	report(culprit, strongest, tool->runs_operands);
	if (tool_has_terminal())
		tool_warn("you probably meant: %s%s", cmdline_options(),
		    cmdline_reordered(groups, argv, tool->runs_operands));
	if (strongest == REFUSE)
		exit(EX_USAGE);
}
