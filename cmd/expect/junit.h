/* SPDX-License-Identifier: MIT */
/*
 * junit - a test as XML, in the elements that Jenkins, GitLab and the actions of GitHub read
 *
 * https://github.com/testmoapp/junitxml
 */
#ifndef EXPECT_JUNIT_H
#define EXPECT_JUNIT_H

#include <stdint.h>

#include "expect/result.h"

struct junit {
	const char	*name;
	int64_t		 took;		/* ms */
	const struct test_result *result;
};

bool	junit_replaces(const char *path);	/* a file, not a pipe or a descriptor, which would get both texts */
bool	junit_is_program(const char *path);	/* an executable file that is neither empty nor XML */
bool	junit_save(const char *path, const struct junit *);	/* false: errno tells why */

#endif
