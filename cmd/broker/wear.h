/* SPDX-License-Identifier: MIT */
/* wear - whether a message is near the delivery limit of its quorum queue; broker/giveback.h says what follows */
#ifndef WEAR_H
#define WEAR_H

#include <rmq.h>

enum { WORN = 10 };	/* returns: half of what a quorum queue allows by default */

enum wear {
	FRESH,
	WORN_BY_FAILURES,	/* basic.reject may drop it, basic.nack does not */
	WORN_BY_RETURNS		/* either may */
};

enum wear wear_of(struct rmq *, const struct rmq_delivery *);	/* may call rmq_decode_properties() */

#endif
