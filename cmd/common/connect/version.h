/* SPDX-License-Identifier: MIT */
/* version - what the broker is able to do by its version */
#ifndef VERSION_H
#define VERSION_H

#include <rmq.h>

/* False if the version is unknown, so the behaviour for older brokers must be the safe one. */
bool	version_reaches(const struct rmq *, unsigned long major, unsigned long minor);
/* To follow the claim that a restart removes a transient exchange; NULL if this broker never does that. */
const char *version_transient_caveat(const struct rmq *mq);

#define VERSION_ADVICE "(unsupported; use RabbitMQ 3.10 or later)"

enum version_support { VERSION_UNKNOWN, VERSION_SUPPORTED, VERSION_UNSUPPORTED };

enum version_support version_support(const struct rmq *mq);
/* The product and version that the broker reports, and whether it is unsupported.  Valid until the next call. */
const char *version_describe(const struct rmq *mq);

#endif
