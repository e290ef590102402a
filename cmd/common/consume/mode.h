/* SPDX-License-Identifier: MIT */
/* mode - decides what happens to a delivery, from the mode of the run and the kind of its source; no I/O */
#ifndef CONSUME_MODE_H
#define CONSUME_MODE_H

enum mode {
	MODE_TAKE,		/* consumes from queues that outlive the run */
	MODE_PEEK,
	MODE_CHECKPOINT,
	MODE_TAP,		/* consumes from a temporary queue, which nobody else reads */
	MODE_NO_ACK,
	MODES
};

/* Whether a source is a stream.  An offset header is no proof, since copies of a stream's messages keep theirs. */
enum source_kind { KIND_UNKNOWN, KIND_QUEUE, KIND_STREAM, KINDS };

/* How a delivery is acknowledged. */
enum ack_mode {
	ACK_STOP,		/* end the run, or a later ack or checkpoint would cover this delivery */
	ACK_HOLD,		/* leave it unacknowledged, to be requeued at the end */
	ACK_CREDIT,		/* ack only to get more from a stream, up to the peek's limit */
	ACK_NOW,		/* ack at once, since no other consumer loses the message */
	ACK_WRITTEN,		/* ack once the output has safely written it */
	ACK_NONE		/* the delivery came in no-ack mode */
};

struct mode_rule {
	enum ack_mode	 printed, skipped;
	enum ack_mode	 failed;	/* for a delivery on which --transform failed */
	bool		 guarded;	/* a requeue could hit a delivery limit, so settle/unsettled.h tracks it */
};

struct mode_rule mode_rule(enum mode mode, enum source_kind kind);

#endif
