/* SPDX-License-Identifier: MIT */
/* See typed.h. */

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tool/typed.h"

bool
typed_command(void)
{
	const char *path = getenv("_"), *slash = path != NULL ? strrchr(path, '/') : NULL;

	return path != NULL && strcmp(slash != NULL ? slash + 1 : path, getprogname()) == 0 &&
	    tcgetpgrp(STDERR_FILENO) == getpgrp() && getpgid(getppid()) != getpgrp() && getsid(0) != getpid();
}
