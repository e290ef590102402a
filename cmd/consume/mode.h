/* SPDX-License-Identifier: MIT */
/* mode - decides what happens to a delivery, from the mode of the run and the kind of its source; no I/O */
#ifndef CONSUME_MODE_H
#define CONSUME_MODE_H

#include <stdbool.h>

enum mode {
	MODE_TAKE,		/* from queues that outlive the run */
	MODE_PEEK,
	MODE_CHECKPOINT,
	MODE_TAP,		/* from a temporary queue, which nobody else reads */
	MODE_NO_ACK,
	MODES
};

/* A message that was copied from a stream has an offset in any queue, so offsets alone leave the kind unknown. */
enum source_kind { KIND_UNKNOWN, KIND_QUEUE, KIND_STREAM, KINDS };

enum fate {
	FATE_STOP,		/* the run must end before it, because a later ack or checkpoint would cover it */
	FATE_HOLD,		/* it stays unacknowledged until the end */
	FATE_CREDIT,		/* acknowledged only to get more, as far as the peek's limit allows */
	FATE_ACK,		/* at once, since that takes it from nobody */
	FATE_ACK_WRITTEN,	/* once the output has settled it */
	FATE_NONE		/* the broker has forgotten it */
};

struct mode_rule {
	enum fate	 printed, skipped;
	enum fate	 failed;	/* by --transform */
	bool		 guarded;	/* a requeue could drop it, so settle/unsettled.h must know it */
};

struct mode_rule mode_rule(enum mode mode, enum source_kind kind);

#endif
