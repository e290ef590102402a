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

/* Returns 0 if the path is an executable regular file, or else an errno value. */
static int
check(const char *path)
{
	struct stat st;

	if (access(path, X_OK) == -1 || stat(path, &st) == -1)
		return errno;
	return S_ISREG(st.st_mode) ? 0 : EACCES;
}

/* Searches PATH for the command, and stores its path.  Returns 0 or an errno value. */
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

/* Whether a #! line works with CRLF: perl, ruby and env -S treat a carriage return after options as a blank. */
static bool
accepts_crlf(const char *line)
{
	return strstr(line, "perl -") != NULL || strstr(line, "ruby -") != NULL || strstr(line, "env -S") != NULL;
}

static int
status_for(int error)
{
	return error == 0 ? 0 : error == ENOENT || error == ENOTDIR ? EXECUTABLE_NOT_FOUND : EXECUTABLE_UNUSABLE;
}

/* Checks that a script's interpreter can be run, including the PROGRAM of "#!/usr/bin/env PROGRAM". */
static int
check_interpreter(const char *command, char path[static PATH_MAX], char problem[static EXECUTABLE_TEXT])
{
	char line[256], *interpreter, *program, *rest;
	FILE *file = fopen(path, "r");
	bool is_script = file != NULL && fgets(line, sizeof line, file) != NULL && strncmp(line, "#!", 2) == 0;
	int error;

	if (file != NULL)
		fclose(file);
	if (is_script && strstr(line, "\r\n") != NULL && !accepts_crlf(line)) {
		snprintf(problem, EXECUTABLE_TEXT,
		    "the #! line of '%s' ends with a carriage return; convert its Windows line endings", command);
		return EXECUTABLE_NOT_FOUND;
	}
	if (!is_script || (interpreter = strtok_r(line + 2, " \t\n", &rest)) == NULL)
		return 0;
	if ((error = check(interpreter)) == 0 && strcmp(interpreter, "/usr/bin/env") == 0 &&
	    (program = strtok_r(NULL, " \t\n", &rest)) != NULL && *program != '-' && strchr(program, '=') == NULL)
		error = find(interpreter = program, path);
	snprintf(problem, EXECUTABLE_TEXT, "the interpreter '%s' of '%s' cannot be run: %s", interpreter, command,
	    strerror(error));
	return status_for(error);
}

int
executable_check(const char *command, char problem[static EXECUTABLE_TEXT])
{
	char path[PATH_MAX];
	int error = find(command, path);

	if (error == 0)
		return check_interpreter(command, path, problem);
	snprintf(problem, EXECUTABLE_TEXT, "the command '%s' cannot be run: %s", command, strerror(error));
	return status_for(error);
}

void
executable_warn(const char *command, bool if_missing)
{
	char path[PATH_MAX], problem[EXECUTABLE_TEXT];

	if (executable_check(command, problem) != 0 && (if_missing || find(command, path) == 0))
		tool_warn("warning: %s", problem);
}
