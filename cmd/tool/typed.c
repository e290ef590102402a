/* SPDX-License-Identifier: MIT */
/* See typed.h. */

#include <sys/stat.h>

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tool/typed.h"

enum { LINE_SIZE = 4096 };

extern char **environ;

static const char *program;
static char **words;	/* the quoted arguments; NULL unless the command was typed */
static int nwords, first_operand;

static bool
is_foreground_job(void)
{
	pid_t parent = getppid();

	return tcgetpgrp(STDERR_FILENO) == getpgrp() && getsid(parent) == getsid(0) && getpgid(parent) != getpgrp();
}

/* A shell appends $_ to the environment; `bash -c COMMAND' replaces the inherited one, which it lists before SHLVL. */
static const char *
appended_path(void)
{
	const char *path = NULL;

	for (char **variable = environ; *variable != NULL; variable++)
		if (strncmp(*variable, "_=", 2) == 0)
			path = *variable + 2;
		else if (strncmp(*variable, "SHLVL=", strlen("SHLVL=")) == 0)
			path = NULL;
	return path;
}

static bool
is_named_by_shell(void)
{
	const char *path = appended_path();
	struct stat named, self;

	return path != NULL && stat(path, &named) == 0 && stat("/proc/self/exe", &self) == 0 &&
	    named.st_dev == self.st_dev && named.st_ino == self.st_ino;
}

/* A script can have job control too (set -m), but then its shell has an operand, or reads from a file or pipe. */
static bool
parent_is_interactive(void)
{
	char path[64], *word = NULL;
	bool interactive, is_value = true;
	struct stat input;
	size_t size = 0;
	FILE *arguments;

	snprintf(path, sizeof path, "/proc/%ld/fd/0", (long)getppid());
	interactive = stat(path, &input) == 0 && S_ISCHR(input.st_mode);
	snprintf(path, sizeof path, "/proc/%ld/cmdline", (long)getppid());
	if ((arguments = fopen(path, "re")) == NULL)
		return false;
	while (interactive && getdelim(&word, &size, '\0', arguments) > 0) {
		interactive = is_value || *word == '-';
		is_value = strcmp(word, "--rcfile") == 0 || strcmp(word, "--init-file") == 0;
	}
	free(word);
	fclose(arguments);
	return interactive;
}

static char *
quote(const char *word)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+=.,:/@%";
	char *text, *end;

	if (*word != '\0' && word[strspn(word, plain)] == '\0')
		return strdup(word);
	if ((text = calloc(strlen(word) + 1, 4)) == NULL)
		return NULL;
	for (end = stpcpy(text, "'"); *word != '\0'; word++)
		if (*word == '\'')
			end = stpcpy(end, "'\\''");
		else
			*end++ = *word;
	*end = '\'';
	return text;
}

/* A value that may have a password becomes a placeholder. */
static char *
quote_without_secret(const char *previous, const char *word)
{
	bool is_url = strstr(word, "://") != NULL && (strchr(word, '@') != NULL || strstr(word, "password=") != NULL);
	size_t kept = 0;
	char *text;

	if (strcmp(previous, "--password") == 0)
		return strdup("PASSWORD");
	if (!is_url && strncmp(word, "--password=", strlen("--password=")) != 0)
		return quote(word);
	if (word[0] == '-')
		kept = word[1] == '-' ? strcspn(word, "=:") + 1 : 2;
	return asprintf(&text, "%.*s%s", (int)kept, word, is_url ? "URL" : "PASSWORD") != -1 ? text : NULL;
}

void
typed_detect(const char *name, int argc, char *argv[])
{
	if (!is_foreground_job() || !is_named_by_shell() || !parent_is_interactive())
		return;
	program = name;
	words = calloc((size_t)argc + 1, sizeof *words);
	for (nwords = 1; words != NULL && nwords < argc; nwords++)
		words[nwords] = quote_without_secret(argv[nwords - 1], argv[nwords]);
}

bool
typed_command(void)
{
	return words != NULL;
}

void
typed_set_first_operand(int index)
{
	first_operand = index;
}

/* An ellipsis stands for what is left out for lack of room or memory. */
static const char *
append(char line[LINE_SIZE], int from, int to)
{
	for (int i = from; i < to; i++) {
		strlcat(line, " ", LINE_SIZE);
		if (strlcat(line, words[i] != NULL ? words[i] : "...", LINE_SIZE) >= LINE_SIZE)
			memcpy(line + LINE_SIZE - sizeof "...", "...", sizeof "...");
	}
	return line;
}

const char *
typed_options(void)
{
	static char line[LINE_SIZE];
	const char *last = words[first_operand - 1];

	strlcpy(line, program, sizeof line);
	return append(line, 1, first_operand - (last != NULL && strcmp(last, "--") == 0));
}

const char *
typed_operands(void)
{
	static char line[LINE_SIZE];

	line[0] = '\0';
	return append(line, first_operand, nwords);
}

const char *
typed_reordered(const struct opt *const *groups, char *argv[], bool long_only)
{
	static char line[2 * LINE_SIZE];
	char operands[LINE_SIZE] = "";
	int i = first_operand;

	line[0] = '\0';
	while (i < nwords && strcmp(argv[i], "--") != 0) {
		int n = long_only && strncmp(argv[i], "--", 2) != 0 ? 0 : opt_span(groups, nwords - i, argv + i);
		int next = i + (n > 0 ? n : 1);

		append(n > 0 ? line : operands, i, next);
		i = next;
	}
	strlcat(line, append(operands, i, nwords), sizeof line);
	return line;
}
