/* SPDX-License-Identifier: MIT */
/* reply - reads and prints a reply, alike for a single call and for -l; a lack of memory fails the output */
#ifndef RPC_REPLY_H
#define RPC_REPLY_H

#include <rmq.h>

#include "output/output.h"

/* Returns false if the reply must be ignored, after a warning or an error of the output. */
bool	rpc_reply_decode(struct output *out, struct rmq *mq, const struct rmq_delivery *d, struct rmq_properties *p);
/* As print_lines().  Unless the tag is absent, each line begins with it, shortened and escaped, and with a tab. */
void	rpc_reply_print(struct output *out, struct rmq *mq, const struct rmq_delivery *d, const char *queue,
	    uint64_t cookie, struct rmq_bytes tag);

#endif
