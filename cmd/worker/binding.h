/* SPDX-License-Identifier: MIT */
/* binding - worker -e: binds the worker's queue to an exchange, by the rules of tap/tap.h */
#ifndef WORKER_BINDING_H
#define WORKER_BINDING_H

#include "tap/tap.h"
#include "tool/opt.h"

extern const struct opt opt_binding[];	/* -e, -r, --type */

/* Checks the options, and may ask the broker for the exchange's type.  Returns NULL without -e. */
const struct tap *binding_choose(const struct rmq_config *config, const struct opt_list *queues);

#endif
