/* SPDX-License-Identifier: MIT */
/* See connect/version.h. */
#include <stdlib.h>

#include "connect/version.h"

bool
version_reaches(const struct rmq *mq, unsigned long major, unsigned long minor)
{
	char *rest;
	unsigned long first = strtoul(rmq_server_version(mq), &rest, 10);
	unsigned long second = *rest == '.' ? strtoul(rest + 1, NULL, 10) : 0;

	return first > major || (first == major && second >= minor);
}
