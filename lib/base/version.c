/* SPDX-License-Identifier: MIT */
/* Finds the release number in a broker's version string, such as "4.3.6" or "tanzu+rabbitmq.v3.13.12". */
#include <stdlib.h>
#include <string.h>

#include <rmq_data.h>

/* Bounds of a plausible version.  RabbitMQ builds without a release tag call themselves 0.0.0. */
enum { OLDEST_MAJOR = 3, MAX_PART = 999 };

unsigned
rmq_parse_version(const char *text)
{
	char *rest;
	unsigned long major = strtoul(text + strcspn(text, "0123456789"), &rest, 10), minor;

	if (rest[0] != '.' || rest[1] < '0' || rest[1] > '9')
		return 0;
	minor = strtoul(rest + 1, NULL, 10);
	return major >= OLDEST_MAJOR && major <= MAX_PART && minor <= MAX_PART ?
	    (unsigned)RMQ_VERSION(major, minor) : 0;
}
