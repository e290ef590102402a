/* SPDX-License-Identifier: MIT */
/* See misplaced.h. */

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "tool/foreign.h"
#include "tool/misplaced.h"

#define INPUT_LETTERS "l0JDKf"	/* of the options that make a sender read its input */

enum reaction { IGNORE, WARN, REFUSE };

struct operands {
	const struct tool	*tool;
	const struct opt *const	*groups;
	const struct opt	*foreign;	/* in `groups' too, but only to be refused */
	char			**words;
};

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

static bool
is_ours(const struct operands *o, const char *word)
{
	return opt_is_option(o->groups, word) && !opt_is_option((const struct opt *const[]){ o->foreign, NULL }, word);
}

static bool
has_white_space(const char *word)
{
	return strpbrk(word, " \t\n\v\f\r") != NULL;
}

/* "--port=80 is busy" is probably text, but "--content-type=text/plain; charset=utf-8" has the same form. */
static enum reaction
react_in_message(const struct operands *o, const char *word)
{
	if (word[0] == '-' && isalpha((unsigned char)word[1 + (word[1] == '-')]) && !has_white_space(word))
		return REFUSE;
	return is_ours(o, word) ? WARN : IGNORE;
}

/* Also true for several letters in one word, such as -lf. */
static bool
asks_for_input(const char *word)
{
	return word[0] == '-' && word[1 + strspn(word + 1, INPUT_LETTERS "v")] == '\0' &&
	    strpbrk(word, INPUT_LETTERS) != NULL;
}

/* "rsync -l failed" is a text.  Words that begin with an option are not, and neither is one word before options. */
static bool
has_text(const struct operands *o)
{
	char **words = o->words + o->tool->takes_key();
	int plain = 0;

	if (*words == NULL || is_ours(o, *words) || asks_for_input(*words))
		return false;
	for (; *words != NULL; words++)
		plain += **words != '-';
	return plain > 1;
}

/* An alert must go out, and it may well quote a command such as "tar -c -f". */
static enum reaction
react_in_alert(const struct operands *o, const char *word)
{
	if (asks_for_input(word) && !has_text(o))
		return REFUSE;
	if (!is_ours(o, word))
		return IGNORE;
	return (word[1] == '-' ? !has_white_space(word) : strchr("qeu", word[1]) != NULL) ? REFUSE : WARN;
}

/* Many commands have a short option like one of ours. */
static enum reaction
react_in_command(const struct operands *o, const char *word)
{
	if (!is_ours(o, word) || word[1] != '-')
		return IGNORE;
	if (o->tool->refuses_late_options)
		return REFUSE;
	if (opt_find(o->groups, word + 2, strcspn(word + 2, "="))->hint_if_late && !tool_has_terminal())
		return IGNORE;
	return WARN;
}

/* Names the option without its value, which may be a secret. */
static void
report(const char *word, enum reaction reaction, bool in_command)
{
	int len = word[1] == '-' ? (int)strcspn(word, "=") : 2;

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
	const struct operands operands = { tool, groups, foreign_options(command), argv + first };
	enum reaction (*react)(const struct operands *, const char *) =
	    tool->runs_operands ? react_in_command : tool->takes_key != NULL ? react_in_alert : react_in_message;
	enum reaction strongest = IGNORE;
	const char *culprit = NULL;

	if (!tool->runs_operands)
		refuse_password(groups, operands.words);
	for (char **word = operands.words; *word != NULL; word++) {
		enum reaction reaction = react(&operands, *word);

		if (react != react_in_message && strcmp(*word, "--") == 0)
			break;
		if (reaction > strongest) {
			strongest = reaction;
			culprit = *word;
		}
	}
	if (culprit != NULL)
		report(culprit, strongest, tool->runs_operands);
	if (strongest == REFUSE)
		exit(EX_USAGE);
}
