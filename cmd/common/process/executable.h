/* SPDX-License-Identifier: MIT */
/*
 * executable - foresees why a command will not start
 *
 * A problem is not fatal, because the file may be installed or repaired before it is needed.
 */
#ifndef PROCESS_EXECUTABLE_H
#define PROCESS_EXECUTABLE_H

enum { EXECUTABLE_UNUSABLE = 126, EXECUTABLE_NOT_FOUND = 127, EXECUTABLE_TEXT = 1024 };

/* Searches PATH as execvp() does, and checks the #! line.  Returns 0, or an exit status and the problem. */
int	executable_check(const char *command, char problem[static EXECUTABLE_TEXT]);
/* Warns if executable_check() fails.  Unless if_missing is set, it warns only of a bad #! line. */
void	executable_warn(const char *command, bool if_missing);

#endif
