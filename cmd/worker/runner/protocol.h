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

/* Bytes of an answer line.  The second is enough for a reply of 128 MiB in base64. */
enum { PROTOCOL_MAX_ANSWER = 1 << 20, PROTOCOL_MAX_REPLY = 171 << 20 };

struct protocol_answer {
	uint64_t	 id;
	int		 status;
	int64_t		 after_ms;	/* 0: not given */
	struct rmq_buffer text;		/* decoded; the caller frees it */
};

/* These append to `out'; false: no memory.  The envelope is that of -J with the member "attempt". */
bool	protocol_envelope(const struct environ_source *message, struct rmq_buffer *out);
bool	protocol_request(uint64_t id, const struct environ_source *message, struct rmq_buffer *out);

/* Parses a line without its newline.  Returns NULL, or what is wrong with it; then there is nothing to free. */
const char *protocol_parse(struct rmq_bytes line, bool is_reply, struct protocol_answer *answer);

#endif
