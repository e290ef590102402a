/* SPDX-License-Identifier: MIT */
/* See connect/version.h. */
#include "connect/version.h"

bool
version_reaches(const struct rmq *mq, unsigned long major, unsigned long minor)
{
	return rmq_parse_version(rmq_server_version(mq)) >= RMQ_VERSION(major, minor);
}

/* AMQP does not reveal the metadata store.  Khepri exists from 3.13 on, and is the only one from 4.3 on. */
const char *
version_transient_caveat(const struct rmq *mq)
{
	unsigned version = rmq_parse_version(rmq_server_version(mq));

	if (version >= RMQ_VERSION(4, 3))
		return NULL;
	return version == 0 || version >= RMQ_VERSION(3, 13) ? " (unless the broker uses Khepri)" : "";
}
