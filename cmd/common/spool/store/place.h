/* SPDX-License-Identifier: MIT */
/*
 * place - where a message goes, as far as it does not say so itself
 *
 * What its sender would have declared, and what it means that no queue takes it: who sends it later does the same.
 * As text it is a JSON object on one line, and the same text is the same place.
 */
#ifndef PLACE_H
#define PLACE_H

#include <rmq.h>

#include "message/route.h"

struct place {
	enum route	 route;
	struct rmq_queue queue;		/* without a name: none is declared */
	struct rmq_exchange exchange;	/* the same */
};

bool	place_write(const struct place *, struct rmq_buffer *);		/* appends; false: no memory */
/* Declares what the text says.  false: it cannot be read, and why. */
bool	place_declare(struct rmq_bytes text, struct rmq *, enum route *, struct rmq_error *);

#endif
