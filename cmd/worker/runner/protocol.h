/* SPDX-License-Identifier: MIT */
/*
 * protocol - the lines that a resident handler reads and writes
 *
 *	request		ID ENVELOPE
 *	answer		ID STATUS [after=DURATION] [TEXT]
 *
 * One blank separates the fields.  TEXT is taken literally unless it starts with "base64:".  In the answer to a request
 * for a reply, all that follows the status is TEXT.
 */
#ifndef PROTOCOL_H
#define PROTOCOL_H

#include <rmq.h>

#include "process/environ.h"

/* The longest answer lines, in bytes.  PROTOCOL_MAX_REPLY is enough for an output of 128 MiB in base64. */
enum { PROTOCOL_MAX_ANSWER = 1 << 20, PROTOCOL_MAX_REPLY = 171 << 20 };

struct protocol_answer {
	uint64_t	 id;
	int		 status;
	int64_t		 after_ms;	/* the retry delay from "after="; 0: not given */
	struct rmq_buffer text;		/* the TEXT field, decoded; the caller frees it */
};

/* These append to `out', and return false if there is no memory.  The envelope is the JSON of -J, plus "attempt". */
bool	protocol_envelope(const struct environ_source *message, struct rmq_buffer *out);
bool	protocol_request(uint64_t id, const struct environ_source *message, struct rmq_buffer *out);

/* Parses a line without its newline.  Returns NULL, or what is wrong with it; then there is nothing to free. */
const char *protocol_parse(struct rmq_bytes line, bool is_reply, struct protocol_answer *answer);

#endif
