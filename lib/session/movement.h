/* SPDX-License-Identifier: MIT */
/*
 * movement - what the link has moved and when, and whether a wait for the broker is overdue; no I/O
 *
 * A wait is not overdue while the bytes ahead of its answer move: its time limit starts again with each movement.
 * Heartbeats and other traffic do not count.
 *
 *	wait		bytes ahead of its answer
 *	REPLY		the upload up to the request, and messages that arrive
 *	INSPECTION	the same
 *	READY		those of a REPLY that is awaited meanwhile
 *	CONFIRM		the upload up to the end of the oldest unconfirmed message, and returned messages
 *	UNBLOCK		none
 *
 * Arrivals are reported as they are parsed.  The upload shows only in the socket's send queue, which the session
 * samples twice a second while a wait may be behind it.  Times are milliseconds on the clock of rmq_now().
 */
#ifndef RMQ_MOVEMENT_H
#define RMQ_MOVEMENT_H

#include <stddef.h>
#include <stdint.h>

#define MOVEMENT_NEVER INT64_MAX

enum movement_wait { WAIT_READY, WAIT_REPLY, WAIT_INSPECTION, WAIT_CONFIRM, WAIT_UNBLOCK, WAIT_KINDS };

/* Read-only outside movement.c. */
struct movement {
	struct movement_timer {
		int64_t	 started_at, deadline;
		int64_t	 renewal_ms;	/* the time that is left after each movement; 0: the deadline is fixed */
		int64_t	 upload_ahead;	/* bytes ahead of the answer at the last sample; -1: not sampled yet */
		int64_t	 allowance_ms, max_silence_ms;	/* see movement_allow() */
	}		 timers[WAIT_KINDS];
	int64_t		 hurried_at, hurried_limit_ms;	/* see movement_hurry(); the limit is 0 if there is none */
	int64_t		 slept_at, wake_at, woke_at;	/* of the caller's last poll(), and the end of its timeout */

	bool		 has_published;		/* on this connection, so that the upload is worth sampling */
	int64_t		 after_methods;		/* bytes of messages that were written since the last method */
	int64_t		 sample_at;
	int64_t		 least_ahead;		/* of the oldest unconfirmed message, on any connection */
	int64_t		 uploaded_at;		/* when least_ahead last fell */

	int64_t		 heard_at;		/* when any bytes were last read */
	int64_t		 received_at;		/* when the last bytes of a message were read */
	int64_t		 caught_up_at;		/* when the caller had last taken all complete frames */
	bool		 starved;		/* the rest of a message is awaited, and nothing was read since */
	int64_t		 silent_ms;		/* time in poll() while starved; it counts once more bytes come */
	int64_t		 message_ms;		/* such time for the current message */
	int64_t		 recent_ms, recent_bytes;	/* such time, and all input; older amounts weigh less */
};

void	movement_init(struct movement *m, int64_t now);
void	movement_disconnected(struct movement *m);	/* ends all waits but WAIT_READY */

/* Starts or restarts a wait.  A negative limit ends it. */
void	movement_start(struct movement *m, enum movement_wait wait, int64_t now, int64_t limit_ms);
/* Starts a wait that no movement extends. */
void	movement_start_fixed(struct movement *m, enum movement_wait wait, int64_t deadline);
void	movement_shorten(struct movement *m, enum movement_wait wait, int64_t now, int64_t limit_ms);
void	movement_end(struct movement *m, enum movement_wait wait);
/* From now on, movement extends a wait for a reply to at most limit_ms in all.  0 lifts that limit. */
void	movement_hurry(struct movement *m, int64_t now, int64_t limit_ms);
/*
 * A tunnel takes a message at once, and forwards it unseen.  Once the oldest unconfirmed message has left the send
 * queue, this extends the wait for its confirm by its size at 8 kB/s, but by ten minutes at most.  Call after a sample.
 * The allowance ends when the broker's heartbeat is overdue.
 */
void	movement_allow(struct movement *m, size_t message_size, int64_t heartbeat_ms);
int64_t	movement_deadline(const struct movement *m, enum movement_wait wait);

static inline bool
movement_is_waiting(const struct movement *m, enum movement_wait wait)
{
	return m->timers[wait].deadline != MOVEMENT_NEVER;
}

static inline bool
movement_is_overdue(const struct movement *m, enum movement_wait wait, int64_t now)
{
	return now >= movement_deadline(m, wait);
}

/*
 * Call before and after each poll().  The waits stand still while the caller leaves input `unread', or oversleeps
 * because it was stopped: the answer may be there already.
 */
void	movement_sleep(struct movement *m, int64_t now, int64_t wake_at);
void	movement_wake(struct movement *m, int64_t now, bool unread, size_t bytes_read);

/* Records bytes of a delivery, or of a `returned' message, that were read at this time. */
void	movement_received(struct movement *m, int64_t read_at, bool returned);
/* Call when all complete frames are parsed.  `in_message': the rest of a message or frame has yet to arrive. */
void	movement_caught_up(struct movement *m, int64_t now, bool in_message);
int64_t	movement_message_ended(struct movement *m);	/* returns how long the link took for it */
int64_t	movement_capacity(const struct movement *m, int64_t round_trip_ms);	/* see struct rmq_progress */

void	movement_written(struct movement *m, int64_t now, size_t method_bytes, size_t message_bytes);
void	movement_confirmed(struct movement *m);		/* another message is now the oldest unconfirmed one */

struct movement_upload {
	int64_t		 queued;	/* written bytes that the peer has not acknowledged; 0 if that is unknown */
	int64_t		 before_request;	/* bytes to be written before the last request is out; 0: it is out */
	int64_t		 to_oldest_end;	/* the same for the oldest unconfirmed message; negative: bytes written since */
};

/* Call at sample_at.  Returns true if bytes ahead of an answer have moved since the last sample. */
bool	movement_sample(struct movement *m, int64_t now, const struct movement_upload *upload);

#endif
