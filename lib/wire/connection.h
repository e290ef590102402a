/* SPDX-License-Identifier: MIT */
/*
 * One AMQP connection: the handshake, heartbeats, the broker's goodbye, and
 * the two buffers between frames and the transport.  It knows nothing of what
 * happens on its one channel.  It never blocks.
 */
#ifndef RMQ_CONNECTION_H
#define RMQ_CONNECTION_H

#include "wire/codec.h"
#include "wire/transport.h"

enum connection_state {
	CONNECTION_DOWN,
	CONNECTION_REACHING,	/* resolving, TCP, TLS */
	CONNECTION_GREETING,	/* waits for connection.start */
	CONNECTION_TUNING,	/* waits for connection.tune */
	CONNECTION_OPENING,	/* waits for connection.open-ok, but the channel may be used */
	CONNECTION_OPEN,
	CONNECTION_CLOSING,	/* waits for connection.close-ok */
	CONNECTION_CLOSED
};

struct connection {
	const struct rmq_config	*config;
	const struct rmq_uri	*uri;
	const struct rmq_host	*host;		/* NULL on an adopted socket */
	char			 peer[300];	/* the same for people */
	enum connection_state	 state;
	struct transport	 transport;
	struct rmq_error	 error;		/* why it went down */
	struct rmq_error	 cause;		/* the same, in the words of who noticed it */
	struct rmq_error	 skipped;	/* why an address of this attempt that had accepted was given up */
	bool			 timed_out;	/* `error' says only that the TCP or TLS handshake timed out */
	int64_t			 idle_ms;	/* the silence after which the peer closed the socket, or 0 */
	char			*in;
	size_t			 in_start, in_end, in_size;
	bool			 in_filled;	/* by the last read: there may be more */
	uint64_t		 bytes_read;
	size_t			 max_ahead;	/* bytes; the buffer can be a quarter larger */
	bool			 reads_ahead;	/* see connection_read_ahead() */
	bool			 keeps_input, end_is_final;	/* see connection_keep_input() */
	bool			 unparsed;	/* no connection_peek() has run out of input since the last read */
	size_t			 left_at_end;	/* what was not taken yet when the other side had ended */
	struct rmq_buffer	 out;		/* methods that wait to be written */
	size_t			 secret_end;	/* where a password ends that was among them, and is still there */
	amqp_pool_t		 pool;
	size_t			 login_size;	/* of what was said before connection.tune */
	size_t			 frame_max;
	uint32_t		 channel_max;
	int64_t			 heartbeat;	/* ms, as negotiated without long_heartbeat */
	int64_t			 peer_heartbeat;	/* ms, as the broker was told */
	int64_t			 long_heartbeat;	/* seconds; see connection_ask_heartbeat() */
	struct rmq_hint		 heard;		/* what the broker asked for */
	bool			 guessing;	/* all was said before that is known */
	bool			 has_guessed;	/* on this connection, or one before it */
	int64_t			 last_sent, last_received;
	int64_t			 stuck_since;	/* the socket takes nothing that we write; 0: it does */
	bool			 hung_up;	/* the other side, and what it said is not all read */
	bool			 blocked;
	char			 blocked_reason[256];
	char			 server_product[64], server_version[64], cluster_name[256];
	unsigned		 server_release;	/* see rmq_server_release() */
};

void	connection_init(struct connection *, const struct rmq_config *);
void	connection_free(struct connection *);
bool	connection_start(struct connection *, const struct rmq_uri *, const struct rmq_host *, int64_t deadline);
bool	connection_adopt(struct connection *, const struct rmq_uri *, int fd);
void	connection_drop(struct connection *);		/* without a word */
bool	connection_usable(const struct connection *);	/* methods of the channel may be sent */
void	connection_close(struct connection *);		/* sends connection.close */

/* Advances the handshake and reads; false: it went down, see error. */
bool	connection_input(struct connection *, short revents);
/* Enough is read until somebody takes the frames, or the other side reads what we have to say to it. */
bool	connection_choked(const struct connection *);
/* Raises that bound to `limit', but to at least 1 MiB and at most 64 MiB. */
void	connection_read_ahead(struct connection *c, bool on, size_t limit);
/*
 * Delays the report of a closed or silent connection until its complete frames have been taken.  Unless `end_is_final'
 * is set, a silent one recovers if data arrives meanwhile.
 */
void	connection_keep_input(struct connection *c, bool on, bool end_is_final);
bool	connection_has_more(const struct connection *);	/* to be read without waiting */
bool	connection_gone(const struct connection *);	/* nothing will come before what is there is taken */
/* 1: the frame `offset` bytes behind the next one; 0: it is not complete; -1: the connection went down */
int	connection_peek(struct connection *, size_t offset, struct frame *);
void	connection_skip(struct connection *, size_t);
/* Handles a frame of channel 0. */
bool	connection_control(struct connection *, const struct frame *);
/* Heartbeats; false: the other side is dead.  `in_message' says that the rest of a message is awaited. */
bool	connection_timers(struct connection *, int64_t now, bool may_send, bool in_message);
int64_t	connection_deadline(const struct connection *, bool in_message);
/*
 * Makes later connections ask for at least this heartbeat interval, unless one is configured.  Our own heartbeats keep
 * their pace, and silence within a message keeps its limit.
 */
void	connection_ask_heartbeat(struct connection *c, int64_t seconds);
bool	connection_has_long_heartbeat(const struct connection *c);
bool	connection_is_amqproxy(const struct connection *c);

bool	connection_expect_secret(struct connection *, size_t);	/* the next method has one; false: no memory */
void	connection_wipe(struct connection *);		/* once it is written */
bool	connection_renew(struct connection *);		/* tells the broker the URI's password, a new token */
bool	connection_put(struct connection *, uint16_t channel, amqp_method_number_t, void *method);
bool	connection_down(struct connection *, enum rmq_status, int code, const char *fmt, ...)
	    __attribute__((format(printf, 4, 5)));
const char *connection_port_hint(const struct connection *c);	/* follows an error's text; may be "" */
bool	connection_lost(struct connection *);	/* because of .cause; true: the name's next address is being tried */

#endif
