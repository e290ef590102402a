/* SPDX-License-Identifier: MIT */
/*
 * helper - a command that knows the password
 *
 * It runs beside the program, which goes on meanwhile; there is one at a time.  The first line of its output is the
 * password.  It has no input, no descriptor of ours but standard error, and a minute.  If it runs out of time or exits
 * with 75, the failure is temporary, and the error has the code EX_TEMPFAIL.
 */
#ifndef HELPER_H
#define HELPER_H

#include <stdint.h>

#include <rmq.h>

/* The command is words between blanks, for no shell.  The directory may be NULL. */
bool	helper_start(const char *command, const char *directory, struct rmq_error *error);
bool	helper_runs(void);
int	helper_fd(void);		/* to wait for; -1: there is only time to wait for */
int64_t	helper_time(void);		/* when to look although nothing happens; negative: never */
/* What has become of it: true once it has ended.  Then the password is there, or NULL and the error says why. */
bool	helper_look(char **password, struct rmq_error *);

#endif
