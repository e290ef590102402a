/* SPDX-License-Identifier: MIT */
/* See search.h. */

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "bundle/search.h"

enum { WORD_SIZE = 64, LINE_SIZE = 1024 };

static bool
begins(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

static bool
is_letter(char c)
{
	return isalnum((unsigned char)c) || (unsigned char)c >= 0x80;
}

/* Takes the text's next word, in lower case and in the singular.  Returns false if there is none. */
static bool
next_word(const char **text, char word[WORD_SIZE])
{
	size_t len = 0;

	while (**text != '\0' && !is_letter(**text))
		++*text;
	for (; is_letter(**text); ++*text)
		if (len < WORD_SIZE - 1)
			word[len++] = (char)tolower((unsigned char)**text);
	if (len > 4 && memcmp(word + len - 3, "ies", 3) == 0) {
		len -= 2;
		word[len - 1] = 'y';
	} else if (len > 3 && word[len - 1] == 's')
		len--;
	word[len] = '\0';
	return len > 0;
}

static bool
has_word(const char *line, const char *wanted)
{
	for (char word[WORD_SIZE]; next_word(&line, word);)
		if (begins(word, wanted))
			return true;
	return false;
}

/* False also if the words have only punctuation. */
static bool
has_words(const char *line, char *const words[])
{
	char wanted[WORD_SIZE];
	bool found = false;

	for (; *words != NULL; words++)
		for (const char *rest = *words; next_word(&rest, wanted); found = true)
			if (!has_word(line, wanted))
				return false;
	return found;
}

/* Prints a heading, or the cells of a table's row, without their Markdown. */
static void
print_match(const char *name, const char *line)
{
	printf("rmq help %-16s", name);
	for (const char *c = line + strspn(line, "#| "); *c != '\0' && strcmp(c, " |") != 0; c++)
		if (*c == '\\' && c[1] != '\0')
			putchar(*++c);
		else if (*c != '`' && *c != '|')
			putchar(*c);
	putchar('\n');
}

bool
search_page(const char *name, const char *text, char *const words[])
{
	bool in_code = false, in_options = false, found = false;

	while (*text != '\0') {
		size_t len = strcspn(text, "\n");
		char line[LINE_SIZE];

		snprintf(line, sizeof line, "%.*s", (int)len, text);
		text += len + (text[len] != '\0');
		if (begins(line, "```"))
			in_code = !in_code;
		else if (begins(line, "<!--"))
			in_options = begins(line + strlen("<!--"), " options ");
		else if (!in_code && begins(line, in_options ? "| `-" : "#") && has_words(line, words)) {
			print_match(name, line);
			found = true;
		}
	}
	return found;
}
