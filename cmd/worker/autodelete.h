/* SPDX-License-Identifier: MIT */
/*
 * autodelete - finds out whether a queue is deleted with its last consumer
 *
 * Only the refusal of a declaration tells, and that closes a channel, so the probe has a connection of its own.
 */
#ifndef AUTODELETE_H
#define AUTODELETE_H

#include <rmq.h>

enum autodelete_answer { AUTODELETE_PENDING, AUTODELETE_NO, AUTODELETE_YES, AUTODELETE_UNKNOWN };

struct autodelete {
	enum autodelete_answer answer;
	struct rmq	*mq;		/* to be polled; NULL: no probe is running */
	bool		 transient;
};

/* Starts or continues the probe; does nothing once it is over. */
void	autodelete_probe(struct autodelete *a, const struct rmq_config *config, const char *queue);
bool	autodelete_is_quorum(const struct rmq_delivery *d);	/* false if the delivery does not show it */
void	autodelete_free(struct autodelete *a);

#endif
