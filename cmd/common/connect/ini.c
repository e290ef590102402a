/* SPDX-License-Identifier: MIT */
/* See ini.h. */

#include <string.h>

#include "connect/ini.h"
#include "tool/encoding.h"

static bool
is_blank(char c)
{
	return c == ' ' || c == '\t';
}

static char *
skip_blanks(char *text)
{
	return text + strspn(text, " \t");
}

static char *
trim(char *text)
{
	for (char *end = text + strlen(text); end > text && is_blank(end[-1]);)
		*--end = '\0';
	return skip_blanks(text);
}

static bool
is_empty_or_comment(char *text)
{
	text = skip_blanks(text);
	return *text == '\0' || *text == '#' || *text == ';';
}

/* Any line may start with a byte order mark, since files get concatenated. */
static char *
cut_line(char **text)
{
	char *line = *text;
	size_t len = strcspn(line, "\r\n");

	*text += len;
	*text += **text == '\r';
	*text += **text == '\n';
	line[len] = '\0';
	return trim(line + encoding_bom_length(line, len));
}

static void
parse_section(char *text, struct ini_line *line)
{
	char *end = strchr(text, ']');

	while (end != NULL && !is_empty_or_comment(end + 1))
		end = strchr(end + 1, ']');
	line->kind = INI_SECTION;
	if (end != NULL) {
		*end = '\0';
		line->name = trim(text + 1);
	}
}

static void
parse_setting(char *text, struct ini_line *line)
{
	char *end = text + strcspn(text, "=: \t"), *rest = skip_blanks(end);

	if (end == text || (*rest != '=' && !is_empty_or_comment(rest)))
		return;
	line->kind = INI_SETTING;
	line->name = text;
	line->value = *rest == '=' ? skip_blanks(rest + 1) : NULL;
	*end = '\0';
}

bool
ini_next(char **text, struct ini_line *line)
{
	while (**text != '\0') {
		char *start = cut_line(text);

		*line = (struct ini_line){ .kind = INI_MALFORMED, .number = line->number + 1 };
		if (is_empty_or_comment(start))
			continue;
		if (*start == '[')
			parse_section(start, line);
		else
			parse_setting(start, line);
		return true;
	}
	return false;
}

static bool
starts_inline_comment(const char *p)
{
	return is_blank(p[0]) && (p[1] == '#' || p[1] == ';') && (p[2] == '\0' || is_blank(p[2]));
}

char *
ini_value(char *value, bool free_text)
{
	char *end = *value == '"' || *value == '\'' ? strchr(value + 1, *value) : NULL;

	if (end != NULL && is_empty_or_comment(end + 1)) {
		*end = '\0';
		return value + 1;
	}
	if (free_text)
		return value;
	for (end = value; *end != '\0' && !starts_inline_comment(end);)
		end++;
	*end = '\0';
	return trim(value);
}
