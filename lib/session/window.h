/* SPDX-License-Identifier: MIT */
/*
 * window - decides how many bytes may be written and unconfirmed; no I/O
 *
 * The limit is what the broker confirms in WINDOW_TARGET_MS, so that a stop waits about that long on any link.  The
 * rate is sampled over one flight at a time: from a write until all that was in flight with it is confirmed.  A fast
 * sample only raises the limit, because the publisher may have had little to send, and by a bounded factor, because a
 * shaped link lets a short burst pass at full speed.
 *
 * A broker with a slow disk is late with every confirm, however little is in flight.  That latency is added to the
 * target, or it would look like a narrow link.  It is the wait for the first confirm after an idle moment, less the
 * time that such a message takes on the narrowest link that we expect.  At least half of a short wait counts as
 * latency, so that a second large message is tried: the limit then grows only if the wait does not.
 *
 * A lost connection can duplicate all that was in flight, and the next one may be lost too.  For 15 seconds after a
 * loss, the limit therefore grows only to a quarter of what the new connection has confirmed.
 */
#ifndef RMQ_WINDOW_H
#define RMQ_WINDOW_H

#include <stddef.h>
#include <stdint.h>

enum { WINDOW_INITIAL_BYTES = 16384, WINDOW_TARGET_MS = 3000, WINDOW_GAIN = 16 };

/* Other files only read this. */
struct window {
	uint64_t	 limit, in_flight;		/* bytes; a message may begin while in_flight is lower */
	uint64_t	 sample_size, sample_confirmed;	/* bytes; the size is 0 between samples */
	int64_t		 sample_start;
	bool		 from_idle;			/* nothing was in flight when the sample began */
	uint64_t	 latency_ms;
	uint64_t	 confirmed;			/* bytes, on this channel */
	int64_t		 recovered_at;			/* when the latest loss stops limiting the growth */
};

void	window_init(struct window *w);
void	window_written(struct window *w, size_t bytes, int64_t now);
void	window_confirmed(struct window *w, size_t messages, size_t bytes, int64_t now);	/* by an ack or a nack */
/* Starts over on a new channel.  `ignored' means that the broker refused the old one before it read any message. */
void	window_restart(struct window *w, bool ignored, int64_t now);

#endif
