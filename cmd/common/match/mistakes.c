/* SPDX-License-Identifier: MIT */
/* See mistakes.h. */

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "match/mistakes.h"
#include "match/path.h"

#define OPERATOR_CHARACTERS "=~<>"

/* Curly, low and angle quotation marks in UTF-8.  Any of them may open or close, depending on the language. */
static const char *const typographic_quotes[] = { "\xe2\x80\x9c", "\xe2\x80\x9d", "\xe2\x80\x9e", "\xe2\x80\x98",
    "\xe2\x80\x99", "\xe2\x80\x9a", "\xc2\xab", "\xc2\xbb", "\xe2\x80\xb9", "\xe2\x80\xba", NULL };

static bool
starts_with_any(const char *text, const char *const *prefixes)
{
	while (*prefixes != NULL && strncmp(text, *prefixes, strlen(*prefixes)) != 0)
		prefixes++;
	return *prefixes != NULL;
}

bool
mistake_in_name(const char *name)
{
	static const char *const starts[] = { "!", "\"", "'", "`", "\\", "{\"", "not ", "NOT ", NULL };

	if (*name == '\0')
		return false;
	return starts_with_any(name, starts) || (strspn(name, "([{") > 0 && strpbrk(name, ")]}") == NULL) ||
	    strchr("!^\\", name[strlen(name) - 1]) != NULL || strpbrk(name, OPERATOR_CHARACTERS) != NULL ||
	    strstr(name, "&&") != NULL || strstr(name, "||") != NULL;
}

bool
mistake_possible_in_name(const char *name)
{
	static const char *const roots[] = { "$.", "body.", "payload.", "header.", "headers.", "properties.", NULL };
	const char *steps = name + strcspn(name, ".[");

	return starts_with_any(name, roots) || starts_with_any(name, typographic_quotes) ||
	    strpbrk(name, "(|&*,") != NULL || mistake_word_operator(name) ||
	    (strpbrk(name, "[\"") != NULL && (*steps == '\0' || !path_is_valid(steps)));
}

bool
mistake_word_operator(const char *text)
{
	static const char *const words[] = { " and ", " or ", " not ", " is ", " in ", " eq ", " ne ", " lt ", " le ",
	    " gt ", " ge ", " like ", " contains ", " matches " };

	for (size_t i = 0; i < sizeof words / sizeof *words; i++)
		if (strcasestr(text, words[i]) != NULL)
			return true;
	return false;
}

/*
 * After "<" or ">", a value that begins with an operator character is always a mistake.  After "=", these are ordinary
 * values: ">=" alone, ">=1.2", "~/file", "<none", "<1@host>" and "=?UTF-8?".
 */
bool
mistake_in_operator(const char *symbol, const char *value)
{
	size_t len = strspn(value, OPERATOR_CHARACTERS);
	bool ordering = *symbol == '<' || *symbol == '>';

	if (len == 0)
		return strncmp(value, "! ", 2) == 0;
	if (ordering || value[len] == '\0')
		return ordering;
	if (*value == '=' || *value == '~')
		return strncmp(value, "~/", 2) != 0 && strncmp(value, "=?", 2) != 0;
	if (strcmp(symbol, "=") != 0 || len > 1)
		return false;
	return *value == '>' || (!isalpha((unsigned char)value[1]) && strchr(value, '>') == NULL);
}

/* Whether a name and an operator come next; with or_presence, also a name that ends the text. */
static bool
starts_with_condition(const char *text, bool or_presence)
{
	size_t len;

	text += strspn(text, " !(");
	len = strcspn(text, " !&|" OPERATOR_CHARACTERS);
	text += len + strspn(text + len, " !");
	return len > 0 && (strspn(text, OPERATOR_CHARACTERS) > 0 || (or_presence && strchr("&|", *text) != NULL));
}

static bool
starts_with_second_condition(const char *text)
{
	static const struct {
		const char	*text;
		bool		 or_presence;
	} connectives[] = {
		{ " && ", true }, { " || ", true }, { "&&" }, { "||" }, { ",." }, { ", ." },
		{ " and " }, { " or " }, { " and not " }, { " or not " }
	};

	for (size_t i = 0; i < sizeof connectives / sizeof *connectives; i++) {
		size_t len = strlen(connectives[i].text);

		if (strncasecmp(text, connectives[i].text, len) == 0 &&
		    starts_with_condition(text + len, connectives[i].or_presence))
			return true;
	}
	return false;
}

/* A comma alone is no evidence: "cn=a,ou=b" is a value. */
bool
mistake_second_condition(const char *value)
{
	const char *comma = strchr(value, ',');

	while (*value != '\0' && !starts_with_second_condition(value))
		value++;
	return *value != '\0' ||
	    (comma != NULL && strstr(comma, "!=") != NULL && starts_with_condition(comma + 1, false));
}

bool
mistake_possible_in_rest(const char *rest)
{
	return starts_with_second_condition(rest) || (strspn(rest, ",;&| ") > 0 &&
	    starts_with_condition(rest + strspn(rest, ",;&| "), false));
}

bool
mistake_in_literal(const char *value, struct rmq_bytes literal)
{
	if (rmq_bytes_contain(literal, "null") && (strcasecmp(value, "none") == 0 || strcasecmp(value, "nil") == 0))
		return true;
	return strlen(value) == literal.len && strncasecmp(value, literal.data, literal.len) == 0;
}

struct rmq_bytes
mistake_typographic_quotes(struct rmq_bytes value)
{
	const char *text = value.data;
	size_t opening = 0, closing = 0;

	for (const char *const *quote = typographic_quotes; *quote != NULL; quote++) {
		size_t len = strlen(*quote);

		if (value.len >= len && memcmp(text, *quote, len) == 0)
			opening = len;
		if (value.len >= len && memcmp(text + value.len - len, *quote, len) == 0)
			closing = len;
	}
	if (opening == 0 || closing == 0 || opening + closing > value.len)
		return rmq_bytes(NULL);
	return (struct rmq_bytes){ value.len - opening - closing, text + opening };
}
