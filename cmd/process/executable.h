/* SPDX-License-Identifier: MIT */
/*
 * executable - foresees why a command will not start
 *
 * These are only warnings, because the file may be installed or repaired before it is needed.
 */
#ifndef PROCESS_EXECUTABLE_H
#define PROCESS_EXECUTABLE_H

/* Both search PATH as execvp() does. */
void	executable_warn_if_missing(const char *command);	/* or not executable */
void	executable_warn_of_interpreter(const char *command);	/* a #! line with CRLF, or that names no program */

#endif
