/* SPDX-License-Identifier: MIT */
/*
 * Records on their way to the broker.
 *
 * A record is encoded once, into the log, and stays there until the broker has
 * confirmed it.  The log is also what the socket is written from: `unsent` is
 * the record that is being written, everything before it waits for a confirm.
 * Bodies that are not small stay apart, and are cut into frames as they are
 * written.
 *
 * Delivery tags of a channel count from 1 in the order of publishing, so a tag
 * is a position in the ring.  https://www.rabbitmq.com/docs/confirms#publisher-confirms
 */
#ifndef RMQ_PUBLISHER_H
#define RMQ_PUBLISHER_H

#include <sys/queue.h>
#include <sys/uio.h>

#include "session/window.h"
#include "wire/codec.h"

enum { CHANNEL = 1 };		/* for everything but session/inspect.h */

struct record {
	uint64_t	 head;		/* position in the log */
	uint64_t	 log_from;	/* its first position, which no later record precedes */
	uint32_t	 head_len;	/* method, header, and the body if it is small */
	uint8_t		 flags;
	uint8_t		 nacks;
	uint8_t		 crashes;	/* of the broker, while it was alone on the wire */
	uint8_t		 copy;		/* COPY_ flags; 0 for an ordinary record */
	char		*body;		/* a large body, or NULL */
	size_t		 body_len;
	uint64_t	 cookie;
	uint64_t	 before;	/* cookie of the record that was accepted before it */
	int64_t		 give_up_at;	/* once it was nacked: then no more */
};

struct publisher {
	struct record	*ring;		/* [first, next), at i modulo ring_size */
	size_t		 ring_size;
	uint64_t	 first, next;
	uint64_t	 unsent;	/* the first record that is not wholly written */
	size_t		 sent;		/* bytes of it that are */
	bool		 ending, ending_ignored;	/* it is ended, then all begins again on a new channel */
	bool		 setting_up;	/* a refused declaration would be repeated behind what is written now */
	bool		 holds_all;	/* after a refused set-up, so that a timeout leaves nothing in doubt */
	uint64_t	 tag_base;	/* the record with tag 1 */
	uint64_t	 return_hint;	/* returns come in the order of publishing */
	char		*log;
	size_t		 log_size;
	uint64_t	 log_first, log_end, log_origin;	/* positions: first record, end, log[0] */
	size_t		 bytes, peak_bytes;	/* that unsettled records hold, and have held at most */
	size_t		 window_messages, window_most, window_bytes, window_most_bytes;
	struct window	 window;	/* limits what is written, within the limits above on what is accepted */
	bool		 fixed_window, buffers_input;	/* see struct rmq_config */
	bool		(*fills_share)(size_t bytes);
	size_t		 min_share;	/* the configured window_bytes */
	enum rmq_flow	 flow;
	uint64_t	 widen_at;	/* so many were confirmed: the window grows */
	uint64_t	 moved;		/* unsettled records that were nacked: they wait, or stand last */
	TAILQ_HEAD(, nacked) nacked;	/* those that wait */
	int64_t		 nack_limit;	/* ms; negative: for ever */
	int64_t		 wake_at;	/* the first one's pause is over; INT64_MAX: none waits */
	int64_t		 max_pause;	/* of probe_pause; 0: the default */
	int64_t		 probe_pause, probe_at;	/* without a nack_limit: see nacked.h */
	uint64_t	 careful_until;	/* records before it are sent one by one: one of them is refused */
	size_t		 frame_max;
	uint64_t	 last_cookie;
	struct rmq_counts counts;
	int		 return_code;	/* of the latest basic.return; RabbitMQ has only 312 NO_ROUTE */
	char		 return_text[256];
};

void	publisher_init(struct publisher *, const struct rmq_config *);
void	publisher_free(struct publisher *);
bool	publisher_has_room(const struct publisher *);
bool	publisher_add(struct publisher *, const struct rmq_message *, struct rmq_error *);
/* A new channel: all that is unsettled is to be written again.  ignored: the broker looked at nothing of it. */
void	publisher_restart(struct publisher *, bool ignored);
/* The same on the old connection: a record that is half written is ended first. */
void	publisher_reopen(struct publisher *, bool ignored);
/* Something is wholly or partly written, and not settled. */
bool	publisher_awaits_confirm(const struct publisher *);
bool	publisher_in_record(const struct publisher *);	/* a record is partly written: no other frame may come now */
bool	publisher_has_output(const struct publisher *);
void	publisher_send_alone(struct publisher *p);	/* nothing follows the next record until it is settled */

enum { PUBLISHER_PIECES = 48 };
struct pieces {
	struct iovec	 iov[PUBLISHER_PIECES];
	int		 n;
	uint8_t		 starts[PUBLISHER_PIECES][FRAME_OVERHEAD];
};

/* Adds what is to be written next, only to the end of the present record if so asked. */
void	publisher_gather(const struct publisher *, struct pieces *, bool one_record);
void	publisher_sent(struct publisher *, size_t);

/* Receives RMQ_NACKED or RMQ_RETURNED; the strings are valid during the call.  False: no memory. */
typedef bool publisher_report(void *arg, struct rmq_event ev);

bool	publisher_confirm(struct publisher *, uint64_t tag, bool multiple, bool ack, publisher_report *report,
	    void *arg, struct rmq_error *);
/* Marks the record that came back, to be reported with its confirm; NULL: none is like this. */
struct returned {
	int		 code;
	struct rmq_bytes text, exchange, routing_key, properties, body;
};
struct record *publisher_returned(struct publisher *, const struct returned *);
struct rmq_event publisher_return_event(const struct publisher *p, const struct record *r);
/*
 * The broker has closed the channel over one record.  1: this one (it is given up), 0: it can be any of
 * several, which will be sent one by one on the next channel, -1: there is none that it can be.
 */
int	publisher_refused(struct publisher *, uint64_t *cookie);
void	publisher_refuse_unsent(struct publisher *p, uint64_t i);	/* later records move up */
/* The broker broke down, perhaps over a record.  True: over this one, again and again; it is given up. */
bool	publisher_crashed(struct publisher *, uint64_t *cookie);
struct rmq_counts publisher_counts(const struct publisher *);
void	publisher_each_unsettled(const struct publisher *p, rmq_visit *visit, void *arg);

#endif
