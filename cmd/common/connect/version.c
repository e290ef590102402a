/* SPDX-License-Identifier: MIT */
/* See connect/version.h. */
#include <stdio.h>

#include "connect/version.h"

bool
version_reaches(const struct rmq *mq, unsigned long major, unsigned long minor)
{
	return rmq_server_release(mq) >= RMQ_VERSION(major, minor);
}

/* AMQP does not reveal the metadata store.  Khepri exists from 3.13 on, and is the only one from 4.3 on. */
const char *
version_transient_caveat(const struct rmq *mq)
{
	unsigned version = rmq_server_release(mq);

	if (version >= RMQ_VERSION(4, 3))
		return NULL;
	return version == 0 || version >= RMQ_VERSION(3, 13) ? " (unless the broker uses Khepri)" : "";
}

enum version_support
version_support(const struct rmq *mq)
{
	if (rmq_server_release(mq) == 0)
		return rmq_server_is_foreign(mq) ? VERSION_UNSUPPORTED : VERSION_UNKNOWN;
	return version_reaches(mq, 3, 10) ? VERSION_SUPPORTED : VERSION_UNSUPPORTED;
}

const char *
version_describe(const struct rmq *mq)
{
	const char *product = rmq_server_product(mq), *version = rmq_server_version(mq);
	static char text[256];

	snprintf(text, sizeof text, "%s %s%s", *product != '\0' ? product : "unknown product",
	    *version != '\0' ? version : "of unknown version",
	    version_support(mq) == VERSION_UNSUPPORTED ? " " VERSION_ADVICE : "");
	return text;
}
