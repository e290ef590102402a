/* SPDX-License-Identifier: MIT */
/* See executable.h. */

#include <sys/stat.h>

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "process/executable.h"
#include "tool/tool.h"

/* Returns 0 or an errno value. */
static int
check(const char *path)
{
	struct stat st;

	if (access(path, X_OK) == -1 || stat(path, &st) == -1)
		return errno;
	return S_ISREG(st.st_mode) ? 0 : EACCES;
}

/* Likewise. */
static int
find(const char *command, char path[static PATH_MAX])
{
	const char *directory = getenv("PATH");
	int error = ENOENT, result;

	strlcpy(path, command, PATH_MAX);
	if (*command == '\0' || strchr(command, '/') != NULL)
		return check(path);
	for (directory = directory != NULL ? directory : "/usr/local/bin:/usr/bin:/bin";; directory++) {
		int len = (int)strcspn(directory, ":");

		snprintf(path, PATH_MAX, "%.*s%s%s", len, directory, len > 0 ? "/" : "", command);
		if ((result = check(path)) == 0)
			return 0;
		if (result == EACCES && access(path, F_OK) == 0)
			error = EACCES;
		directory += len;
		if (*directory == '\0')
			return error;
	}
}

void
executable_warn_if_missing(const char *command)
{
	char path[PATH_MAX];
	int error = find(command, path);

	if (error != 0)
		tool_warn("warning: the command '%s' cannot be run: %s", command, strerror(error));
}

/* These take a carriage return after their options for a blank. */
static bool
accepts_crlf(const char *line)
{
	return strstr(line, "perl -") != NULL || strstr(line, "ruby -") != NULL || strstr(line, "env -S") != NULL;
}

void
executable_warn_of_interpreter(const char *command)
{
	char path[PATH_MAX], line[256], *interpreter;
	bool is_script;
	FILE *file;
	int error;

	if (find(command, path) != 0 || (file = fopen(path, "r")) == NULL)
		return;
	is_script = fgets(line, sizeof line, file) != NULL && strncmp(line, "#!", 2) == 0;
	fclose(file);
	if (!is_script)
		return;
	if (strstr(line, "\r\n") != NULL && !accepts_crlf(line)) {
		tool_warn("warning: the #! line of '%s' ends with a carriage return; convert its Windows line endings",
		    command);
		return;
	}
	interpreter = line + 2 + strspn(line + 2, " \t");
	interpreter[strcspn(interpreter, " \t\n")] = '\0';
	if (*interpreter != '\0' && (error = check(interpreter)) != 0)
		tool_warn("warning: the interpreter '%s' of '%s' cannot be run: %s", interpreter, command,
		    strerror(error));
}
