/* SPDX-License-Identifier: MIT */
/* See dialect.h. */

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "match/compare.h"
#include "match/dialect.h"
#include "match/memory.h"
#include "message/topic.h"
#include "tool/cmdline.h"
#include "tool/encoding.h"
#include "tool/glob.h"

typedef bool reading(const struct condition *c, const struct selector_value *value, struct rmq_buffer *spelling);

static const char regex_or_topic[] = "a regular expression or topic pattern; use ";
static const char case_flag[] = "(?i)";

/* Appends the text, except a wildcard "*" after another. */
static void
append(struct rmq_buffer *to, const char *text)
{
	size_t n = to->len;

	if (strcmp(text, "*") != 0 || n == 0 || to->data[n - 1] != '*' || (n > 1 && to->data[n - 2] == '\\'))
		match_append(to, text, strlen(text));
}

/* Adds a filter with the operator `symbol' to the spelling, unless that is NULL. */
static void
suggest(const struct condition *c, const char *introduction, const char *symbol, const struct rmq_buffer *operand,
    struct rmq_buffer *spelling)
{
	struct rmq_buffer filter = { 0 };

	if (spelling == NULL)
		return;
	append(&filter, c->selector.name);
	append(&filter, c->negated ? "!" : "");
	append(&filter, symbol);
	match_append(&filter, operand->data, operand->len);
	append(spelling, spelling->len == 0 ? introduction : c->negated ? " " : ", and in another run ");
	append(spelling, "--filter ");
	append(spelling, cmdline_word(filter.data));
	rmq_buffer_free(&filter);
}

/*
 * Reads the operand as a topic pattern, such as "order.#".  As "#" also stands for no word, that one becomes both
 * "order" and "order.*".  Any other "#" absorbs the dots beside it.
 */
static bool
matches_as_topic(const struct condition *c, const struct selector_value *value, struct rmq_buffer *spelling)
{
	const char *at = c->operand.text.data;
	struct rmq_buffer glob = { 0 };
	static struct field field;

	if (field.property == NULL)
		field_find(&field, "routing_key");
	if (c->selector.field.property != field.property || !topic_compare(at, TOPIC_MATCHES, value->text))
		return false;
	for (; *at != '\0' && strcmp(at, ".#") != 0; at++) {
		at += strncmp(at, ".#", 2) == 0;
		match_append(&glob, *at == '#' ? "*" : at, 1);
		at += strncmp(at, "#.", 2) == 0;
	}
	suggest(c, regex_or_topic, "~", &glob, spelling);
	append(&glob, ".*");
	if (*at != '\0')
		suggest(c, regex_or_topic, "~", &glob, spelling);
	rmq_buffer_free(&glob);
	return true;
}

static bool
is_letter(char c)
{
	return (unsigned char)c >= 0x80 || isalpha((unsigned char)c);
}

static bool
has_letter(const char *text)
{
	while (*text != '\0' && !is_letter(*text))
		text++;
	return *text != '\0';
}

static bool
ends_with_anchor(const char *regex, size_t len)
{
	return len > strspn(regex, "*") + 1 && regex[len - 1] == '$' && regex[len - 2] != '\\';
}

/* Translates the class whose letter follows a backslash.  One that may be optional becomes "*". */
static const char *
translate_class(const char *letter)
{
	if (strchr("dsw", *letter) == NULL || strspn(letter + 1, "*?") > 0 || strncmp(letter + 1, "{0", 2) == 0)
		return "*";
	return *letter == 'd' ? "[0-9]" : *letter == 's' ? "[[:space:]]" : "[_[:alnum:]]";
}

/* Translates one alternative of a regular expression.  Repetitions become "*", and under a negation classes too. */
static void
translate(const char *at, size_t len, bool whole, bool dot_is_wildcard, bool negated, struct rmq_buffer *glob)
{
	bool at_start = *at == '^', at_end = ends_with_anchor(at, len);
	const char *end = at + len - at_end;

	glob->len = 0;
	append(glob, whole || at_start ? "" : "*");
	for (at += at_start; at < end; at++)
		if (*at == '\\') {
			if (++at < end && isalpha((unsigned char)*at))
				append(glob, negated ? "*" : translate_class(at));
			else if (at < end)
				match_append(glob, at - 1, 2);
		} else if (*at == '{' && isdigit((unsigned char)at[1])) {
			at += strspn(at, "{0123456789,");
			append(glob, "*");
		} else if (strspn(at + (*at == '.' || at[1] == '?'), "*+?") > 0) {
			append(glob, "*");
		} else if (*at == '.' && dot_is_wildcard && at[strcspn(at, "[]")] != ']') {
			append(glob, "?");
		} else if (*at != '(' && *at != ')') {
			match_append(glob, at, 1);
		}
	append(glob, whole || at_end ? "" : "*");
}

/* Makes a glob match either case.  Bracket expressions and characters outside ASCII become wildcards. */
static void
ignore_case(struct rmq_buffer *glob)
{
	struct rmq_buffer exact = *glob;

	*glob = (struct rmq_buffer){ 0 };
	append(glob, "");
	for (const char *at = exact.data; *at != '\0'; at++) {
		unsigned char c = (unsigned char)*at;

		if (c == '[' && strchr(at, ']') != NULL) {
			at += strcspn(at, "]");
			at += at[1] == ']';
			append(glob, "?");
		} else if (is_letter(*at)) {
			append(glob, c >= 0x80 ? "*" : (char[]){ '[', (char)toupper(c), (char)tolower(c), ']', '\0' });
		} else {
			match_append(glob, at, c == '\\' ? 2 : 1);
			at += c == '\\';
		}
	}
	rmq_buffer_free(&exact);
}

/* Example: "*order*|*invoice*".  Each alternative needs a "*" and a letter, unlike those of "*|ERROR|*". */
static bool
is_glob_list(const char *pattern)
{
	bool star = false, letter = false;

	for (const char *at = pattern; *at != '\0' && (*at != '|' || (star && letter)); at++) {
		star = *at != '|' && (star || *at == '*');
		letter = *at != '|' && (letter || is_letter(*at));
	}
	return star && letter && strchr(pattern, '|') != NULL;
}

/* A "*" that repeats neither "." nor a group is the shell's, as in "MSH|*" and "*.*". */
static bool
has_glob_star(const char *pattern)
{
	for (const char *at = pattern; (at = strchr(at, '*')) != NULL; at++)
		if (at == pattern || strchr(".])", at[-1]) == NULL)
			return true;
	return false;
}

/* Examples: "^order", "order$". */
static bool
is_anchored(const char *pattern)
{
	return (*pattern == '^' && pattern[1] != '\0') || ends_with_anchor(pattern, strlen(pattern));
}

/* Example: "(?i)order". */
static bool
has_case_flag(const char *pattern)
{
	return strncmp(pattern, case_flag, strlen(case_flag)) == 0;
}

/* Examples: ".*order"; "ord.*new" unless it is negated; "order.*" only for the body, as it is a usual glob for keys. */
static bool
has_regex_star(const struct condition *c, const char *pattern)
{
	const char *star = strstr(pattern, ".*");

	if (star == pattern && star[2] != '\0')
		return true;
	if (star == NULL || has_glob_star(pattern))
		return false;
	return c->selector.kind == SELECTOR_BODY || (!c->negated && is_letter(star[2]));
}

/* Example: "order|invoice".  `is_regex' says that there is other evidence, which "a=1|b=2" and "a*|b*" need. */
static bool
is_alternation(const char *pattern, bool is_regex)
{
	const char *last = strrchr(pattern, '|');

	if (last == NULL || *pattern == '|' || last[1] == '\0' || strstr(pattern, "||") != NULL)
		return false;
	if (has_glob_star(pattern))
		return is_regex && is_glob_list(pattern);
	return is_regex || strpbrk(pattern, "?[{\"=&") == NULL;
}

static bool
matches_as_regex(const struct condition *c, const struct selector_value *value, struct rmq_buffer *spelling)
{
	bool any_case = has_case_flag(c->operand.text.data), matches = false;
	const char *at = c->operand.text.data + (any_case ? strlen(case_flag) : 0), *end = at + strlen(at);
	bool is_regex = any_case || is_anchored(at) || has_regex_star(c, at), splits = is_alternation(at, is_regex);
	bool whole = c->test == TEST_EQUAL && !is_anchored(at);
	struct rmq_bytes text = value->text, line = { encoding_line_length(text.data, text.len), text.data };
	struct rmq_buffer glob = { 0 };

	for (size_t len; (is_regex || splits) && at < end; at += len + 1) {
		len = strcspn(at, splits ? "|" : "");
		translate(at, len, whole, is_regex, c->negated, &glob);
		if (any_case)
			ignore_case(&glob);
		matches = matches || glob_matches(line, glob.data);
		append(&glob, line.len < text.len ? "*" : "");	/* unlike "$", a glob must match the line end too */
		suggest(c, regex_or_topic, "~", &glob, spelling);
	}
	rmq_buffer_free(&glob);
	return matches;
}

/* Example: type!=order* for type!~order*. */
static bool
is_glob_in_equality(const struct condition *c)
{
	const struct rmq_buffer *operand = &c->operand.text;

	return c->test == TEST_EQUAL && has_letter(operand->data) && operand->data[operand->len - 1] == '*';
}

/* A list of globs may have blanks, and be enclosed in "(...)" or "@(...)". */
static bool
matches_as_globs(const struct condition *c, const struct selector_value *value, struct rmq_buffer *spelling)
{
	const char *at = c->operand.text.data, *end = at + strlen(at);
	bool is_glob = is_glob_in_equality(c), splits = is_glob_list(at), matches = false;
	bool enclosed = splits && at[*at == '@'] == '(' && end[-1] == ')';
	struct rmq_buffer glob = { 0 };

	for (size_t len, kept; (is_glob || splits) && at < end; at += len + 1) {
		at += strspn(at, enclosed ? " @(" : splits ? " " : "");
		kept = len = strcspn(at, splits ? "|" : "");
		while (strchr(enclosed ? " )" : " \\", at[kept - 1]) != NULL)	/* grep's separator is "\|" */
			kept--;
		glob.len = 0;
		match_append(&glob, at, kept);
		matches = matches || glob_matches(value->text, glob.data);
		suggest(c, splits ? "a list of globs; use " : "a glob; use ", "~", &glob, spelling);
	}
	rmq_buffer_free(&glob);
	return matches;
}

/* Returns the operand without the brackets that enclose all of it, unlike those of "[ab]-[cd]". */
static struct rmq_bytes
without_brackets(struct rmq_bytes operand)
{
	const char *text = operand.data;
	const char *closing = *text == '[' ? "]" : *text == '{' ? "}" : *text == '(' ? ")" : NULL;

	if (closing == NULL || strcspn(text, closing) != operand.len - 1)
		return operand;
	return (struct rmq_bytes){ operand.len - 2, text + 1 };
}

static size_t
separator_length(const char *text)
{
	return strspn(text, ",|;") > 0 ? 1 : strncasecmp(text, " or ", strlen(" or ")) == 0 ? strlen(" or ") : 0;
}

/* Takes the first item from a list, and trims its blanks and quotes.  After the last one, the list has NULL data. */
static struct rmq_bytes
take_item(struct rmq_bytes *list)
{
	static const char padding[] = " \t\"'";
	const char *start = list->data, *end = start + list->len, *at = start, *bracket;

	for (; at < end && separator_length(at) == 0; at++)
		if (*at == '[' && (bracket = memchr(at, ']', (size_t)(end - at))) != NULL)
			at = bracket;
	*list = at < end ? (struct rmq_bytes){ (size_t)(end - at) - separator_length(at), at + separator_length(at) } :
	    rmq_bytes(NULL);
	while (start < at && strchr(padding, *start) != NULL)
		start++;
	while (start < at && strchr(padding, at[-1]) != NULL)
		at--;
	return (struct rmq_bytes){ (size_t)(at - start), start };
}

/* Examples: "a,b", "{a,b*}", "a or b".  Each item needs a letter or digit, and "cn=a,ou=b" is one value. */
static bool
is_list(struct rmq_bytes list)
{
	size_t count = 0;

	for (; list.data != NULL; count++) {
		struct rmq_bytes item = take_item(&list);
		const char *at = item.data, *end = at + item.len;

		while (at < end && !is_letter(*at) && !isdigit((unsigned char)*at))
			at++;
		if (at == end || rmq_bytes_contain(item, "="))
			return false;
	}
	return count > 1;
}

/* In a body the separators are ordinary text, and a JSON array is rightly compared with ["a","b"]. */
static bool
matches_as_list(const struct condition *c, const struct selector_value *value, struct rmq_buffer *spelling)
{
	struct rmq_bytes list = without_brackets(operand_text(&c->operand));
	bool matches = false;

	if (c->selector.kind == SELECTOR_BODY || value->kind == SELECTED_STRUCTURE || !is_list(list))
		return false;
	while (list.data != NULL) {
		struct rmq_bytes item = take_item(&list);
		bool is_glob = c->test == TEST_GLOB || rmq_bytes_contain(item, "*");
		struct rmq_buffer text = { 0 };
		int order;

		match_append(&text, item.data, item.len);
		matches = matches || rmq_bytes_equal(value->text, item) ||
		    (is_glob && glob_matches(value->text, text.data)) ||
		    (value->kind == SELECTED_SCALAR && compare_numbers(value->text, item, &order) && order == 0);
		suggest(c, "a list; use ", is_glob ? "~" : "=", &text, spelling);
		rmq_buffer_free(&text);
	}
	return matches;
}

/* A quick test that spares most searches of the body the readings, which each need one of these signs there. */
static bool
is_plain_text_for_body(const struct condition *c)
{
	const char *operand = c->operand.text.data;

	return c->selector.kind == SELECTOR_BODY && strpbrk(operand, "^$*|") == NULL && !has_case_flag(operand);
}

/* Most messages match no reading, so the spelling is built in a second pass. */
static bool
matches_any_reading(const struct condition *c, const struct selector_value *value, struct rmq_buffer *spelling)
{
	static reading *const readings[] = { matches_as_topic, matches_as_regex, matches_as_globs, matches_as_list };

	for (size_t i = 0; i < sizeof readings / sizeof *readings; i++)
		if (readings[i](c, value, NULL))
			return readings[i](c, value, spelling);
	return false;
}

bool
dialect_matches(const struct condition *c, const struct selector_value *value, struct rmq_buffer *spelling)
{
	spelling->len = 0;
	if (value->text.data == NULL || c->operand.typed || c->test == TEST_PRESENT || c->test >= TEST_LESS)
		return false;
	if (is_plain_text_for_body(c))
		return false;
	if (matches_any_reading(c, value, spelling))
		return true;
	return c->content.data != NULL &&
	    matches_any_reading(c, &(struct selector_value){ SELECTED_STRING, c->content }, spelling);
}
