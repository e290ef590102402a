/* SPDX-License-Identifier: MIT */
/* decode - turns the records of -J, which are JSON envelopes, into messages */
#ifndef PUBLISH_DECODE_H
#define PUBLISH_DECODE_H

#include "input/input.h"
#include "publish/publish.h"

bool	decode_start(void);	/* returns false if memory runs out */
/* Fills in the message from the input's latest record.  The message is valid until the next call of this module. */
bool	decode_envelope(const struct input *in, struct rmq_bytes record, const struct target *target,
	    struct rmq_message *m, struct rmq_error *why);
/* The record's `received_at', or else its timestamp property, in ms since 1970; 0 if it has neither, or is invalid. */
int64_t	decode_time(struct rmq_bytes record);

#endif
