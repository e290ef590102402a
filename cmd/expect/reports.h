/* SPDX-License-Identifier: MIT */
/* reports - the result for CI servers: TAP on standard output, and JUnit's XML in a file */
#ifndef EXPECT_REPORTS_H
#define EXPECT_REPORTS_H

#include "expect/expect.h"
#include "expect/result.h"

bool	reports_own_output(void);		/* nothing else may be written to standard output */
void	reports_begin(const struct expect *);	/* exits with 64 if --junit names a program */
/* Replaces an earlier run's --junit file, or exits with 73.  Call once status 64 is ruled out; only one call acts. */
void	reports_mark_unfinished(void);
int	reports_end(const struct test_result *);	/* the exit status: another one if the file cannot be written */

#endif
