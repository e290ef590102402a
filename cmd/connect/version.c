/* SPDX-License-Identifier: MIT */
/* See connect/version.h. */
#include "connect/version.h"

bool
version_reaches(const struct rmq *mq, unsigned long major, unsigned long minor)
{
	return rmq_parse_version(rmq_server_version(mq)) >= RMQ_VERSION(major, minor);
}
