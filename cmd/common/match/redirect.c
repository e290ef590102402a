/* SPDX-License-Identifier: MIT */
/* See redirect.h.  A descriptor has no portable name, so the file is sought in the working directory. */

#include <sys/stat.h>

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "match/compare.h"
#include "match/redirect.h"
#include "tool/named.h"
#include "tool/tool.h"

/* Whether a file's name is a number, a date, or like "=100", which the shell creates from an unquoted ">=100". */
static bool
looks_like_operand(const char *name)
{
	struct rmq_date date;
	int order;

	return *name == '=' || compare_numbers(rmq_bytes(name), rmq_bytes(name), &order) || rmq_date_parse(name, &date);
}

static bool
check_descriptor(const struct condition *c, int fd, char symbol)
{
	const struct dirent *entry;
	struct stat file;
	DIR *directory;
	bool found;

	if (fstat(fd, &file) == -1 || !S_ISREG(file.st_mode) || file.st_size > 0 || (directory = opendir(".")) == NULL)
		return false;
	do
		entry = readdir(directory);
	while (entry != NULL && !(looks_like_operand(entry->d_name) && named_is_file(entry->d_name, &file)));
	found = entry != NULL;
	if (found)
		tool_warn("the shell took %c%s for a redirection; put the condition in quotes: '%s%s%c%s'", symbol,
		    entry->d_name, c->negated ? "!" : "", c->selector.name, symbol, entry->d_name);
	closedir(directory);
	return found;
}

void
redirect_check(const struct condition *c, bool refuse)
{
	if (c->test != TEST_PRESENT)
		return;
	if ((check_descriptor(c, STDOUT_FILENO, '>') || check_descriptor(c, STDIN_FILENO, '<')) && refuse)
		exit(EX_USAGE);
}
