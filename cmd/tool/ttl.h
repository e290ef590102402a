/* SPDX-License-Identifier: MIT */
/* ttl - options whose bare digits are milliseconds, such as --expiration */
#ifndef TTL_H
#define TTL_H

#include "tool/opt.h"

opt_set	ttl_set;	/* as opt_milliseconds, with a warning for a decimal without a unit */

#endif
