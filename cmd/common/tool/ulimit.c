/* SPDX-License-Identifier: MIT */
/* See ulimit.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "tool/ulimit.h"

const char *
ulimit_strerror(int error)
{
	static char text[200];
	const char *advice = "";

	if (error == EMFILE)
		advice = "; raise 'ulimit -n'";
	else if (error == EAGAIN)
		advice = "; raise 'ulimit -u', or the cgroup's limit of processes";
	snprintf(text, sizeof text, "%s%s", strerror(error), advice);
	return text;
}
