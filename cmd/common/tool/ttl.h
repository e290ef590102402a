/* SPDX-License-Identifier: MIT */
/* ttl - options in which a number without a unit counts milliseconds, such as --expiration */
#ifndef TTL_H
#define TTL_H

#include "tool/opt.h"

opt_set	ttl_set;	/* sets a duration like opt_milliseconds, but warns where seconds may be meant */

#endif
