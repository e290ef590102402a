/* SPDX-License-Identifier: MIT */
/*
 * One AMQP connection.
 *
 * Handshake: https://www.rabbitmq.com/resources/specs/amqp0-9-1.pdf section 2.2.4.
 * Start and tune are awaited, unless there is a hint; all that follows travels together with tune-ok.
 */
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "wire/address.h"
#include "wire/connection.h"

enum { IN_SIZE = 65536, IN_BUSY = 262144, OUT_MOST = 1 << 20, POOL_PAGE = 4096, SECRET_ROOM = 16000 };
enum { MIN_AHEAD = 1 << 20, MAX_AHEAD = 64 << 20 };

void
connection_init(struct connection *c, const struct rmq_config *config)
{
	*c = (struct connection){ .config = config, .transport.fd = -1, .max_ahead = MAX_AHEAD };
	init_amqp_pool(&c->pool, POOL_PAGE);
}

void
connection_wipe(struct connection *c)
{
	if (c->secret_end > 0 && c->out.len == 0) {
		explicit_bzero(c->out.data, c->secret_end);
		c->secret_end = 0;
	}
}

/* Room for all that a guess may send behind it: a buffer that grew would leave the password where it was. */
bool
connection_expect_secret(struct connection *c, size_t size)
{
	if (!rmq_buffer_reserve(&c->out, size + SECRET_ROOM))
		return false;
	c->secret_end = c->out.size;
	return true;
}

void
connection_drop(struct connection *c)
{
	transport_close(&c->transport);
	c->state = CONNECTION_DOWN;
	c->out.len = 0;
	connection_wipe(c);
	c->in_start = c->in_end = c->left_at_end = 0;
	c->stuck_since = 0;
	c->blocked = c->hung_up = false;
}

void
connection_free(struct connection *c)
{
	connection_drop(c);
	transport_commit(&c->transport);
	free(c->in);
	rmq_buffer_free(&c->out);
	empty_amqp_pool(&c->pool);
}

bool
connection_down(struct connection *c, enum rmq_status status, int code, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	error_set(&c->error, status, code, fmt, ap);
	va_end(ap);
	connection_drop(c);
	return false;
}

static void
name_peer(struct connection *c)
{
	if (c->host == NULL)
		snprintf(c->peer, sizeof c->peer, "the broker");
	else if (strchr(c->host->name, ':') != NULL)
		snprintf(c->peer, sizeof c->peer, "[%s]:%u", c->host->name, c->host->port);
	else
		snprintf(c->peer, sizeof c->peer, "%s:%u", c->host->name, c->host->port);
}

static void
begin(struct connection *c, const struct rmq_uri *uri, const struct rmq_host *host)
{
	connection_drop(c);
	c->uri = uri;
	c->host = host;
	name_peer(c);
	c->error = c->cause = c->skipped = (struct rmq_error){ 0 };
	c->idle_ms = 0;
	c->frame_max = FRAME_MAX_OURS;
	c->heartbeat = c->peer_heartbeat = 0;
	c->guessing = c->timed_out = false;
	c->state = CONNECTION_REACHING;
}

bool
connection_start(struct connection *c, const struct rmq_uri *uri, const struct rmq_host *host, int64_t deadline)
{
	begin(c, uri, host);
	return transport_start(&c->transport, uri, host, c->config->cacertfile, deadline, &c->cause) ||
	    address_unreachable(c);
}

bool
connection_adopt(struct connection *c, const struct rmq_uri *uri, int fd)
{
	begin(c, uri, NULL);
	if (!transport_adopt(&c->transport, fd, &c->error)) {
		connection_drop(c);
		return false;
	}
	return true;
}

bool
connection_usable(const struct connection *c)
{
	return c->state == CONNECTION_OPENING || c->state == CONNECTION_OPEN ||
	    (c->guessing && c->state > CONNECTION_REACHING);
}

bool
connection_put(struct connection *c, uint16_t channel, amqp_method_number_t id, void *method)
{
	if (codec_put_method(&c->out, channel, id, method, &c->error))
		return true;
	connection_drop(c);
	return false;
}

static bool
reach(struct connection *c)
{
	static const char protocol_header[] = { 'A', 'M', 'Q', 'P', 0, 0, 9, 1 };
	int n = transport_advance(&c->transport, &c->cause);

	if (n == -1)
		return address_unreachable(c);
	if (n == 0)
		return true;
	c->last_sent = c->last_received = rmq_now();
	c->state = CONNECTION_GREETING;
	if (!rmq_buffer_add(&c->out, protocol_header, sizeof protocol_header))
		return connection_down(c, RMQ_SYSTEM, 0, "out of memory");
	return true;
}

/*
 * There is all that the three frames of a message can be, and nobody takes them.  Or the other side makes us say
 * more and more, and does not listen: it is not heard either, until it does.
 */
bool
connection_choked(const struct connection *c)
{
	return c->in_end - c->in_start >= (c->reads_ahead ? c->max_ahead : 3 * c->frame_max) || c->out.len >= OUT_MOST;
}

void
connection_read_ahead(struct connection *c, bool on, size_t limit)
{
	c->reads_ahead = on;
	c->max_ahead = limit < MIN_AHEAD ? MIN_AHEAD : limit < MAX_AHEAD ? limit : MAX_AHEAD;
}

void
connection_keep_input(struct connection *c, bool on, bool end_is_final)
{
	c->keeps_input = on;
	c->end_is_final = end_is_final;
}

static bool
has_input_to_keep(const struct connection *c)
{
	return c->keeps_input && c->unparsed && c->in_start < c->in_end;
}

/*
 * A busy broker fills the buffer with each read: more of it makes fewer turns, and fewer acknowledgements.  A buffer
 * that was read ahead is compacted only when that frees a fifth of it, and shrinks once it is empty.
 */
static bool
make_room(struct connection *c)
{
	bool busy = c->in_filled && c->in_size < IN_BUSY;
	size_t size = c->in_size == 0 ? IN_SIZE : 2 * c->in_size, max_size = c->max_ahead + c->max_ahead / 4;
	char *in;

	if (c->in_start > 0 && (c->in_size <= 2 * IN_BUSY || c->in_start >= c->in_size / 5)) {
		memmove(c->in, c->in + c->in_start, c->in_end - c->in_start);
		c->in_end -= c->in_start;
		c->in_start = 0;
	}
	if (c->in_end == 0 && c->in_size > 2 * IN_BUSY)
		size = IN_BUSY;
	else if (c->in_end < c->in_size && !busy)
		return true;
	else if (size > max_size && max_size > c->in_end)
		size = max_size;
	if ((in = realloc(c->in, size)) == NULL)
		return false;
	c->in = in;
	c->in_size = size;
	return true;
}

static const char *
doing(const struct connection *c)
{
	switch (c->state) {
	case CONNECTION_REACHING:
	case CONNECTION_GREETING:
		return "cannot connect to";
	case CONNECTION_TUNING:
		return "cannot log in to";
	default:
		return "lost the connection to";
	}
}

/* What brokers do not say of frames that they do not like: they hang up. */
static const char *
meant(const struct connection *c)
{
	bool hung_up = c->cause.status == RMQ_UNAVAILABLE && !c->guessing;

	if (hung_up && c->state == CONNECTION_TUNING && c->login_size > FRAME_MAX_LEAST)
		return "the password or token is too long for this broker";
	if (hung_up && c->state == CONNECTION_OPENING && c->frame_max < FRAME_MAX_SURE)
		return "frame_max is too small for this broker, it needs 8192";
	return NULL;
}

bool
connection_lost(struct connection *c)
{
	const char *why = meant(c);

	if (why != NULL)
		return connection_down(c, RMQ_CONFIG, AMQP_FRAME_ERROR, "cannot log in to %s: %s (%s)", c->peer, why,
		    c->cause.text);
	rmq_fail(&c->error, c->cause.status, c->cause.code, "%s %s: %s%s", doing(c), c->peer, c->cause.text,
	    connection_port_hint(c));
	return address_next(c);
}

/* TLS has decrypted more than was asked for: poll() knows nothing of it. */
bool
connection_has_more(const struct connection *c)
{
	return transport_pending(&c->transport) && !connection_choked(c);
}

/* What was said before the end is taken first, as long as somebody takes it. */
static bool
ended(struct connection *c)
{
	size_t left = c->in_end - c->in_start;
	int64_t idle_ms = rmq_now() - (c->last_sent > c->last_received ? c->last_sent : c->last_received);

	if (has_input_to_keep(c)) {
		c->hung_up = true;
	} else if (left == c->left_at_end) {
		c->idle_ms = idle_ms < c->heartbeat ? idle_ms : 0;	/* longer only if this process was stopped */
		return connection_lost(c);
	}
	c->left_at_end = left;
	c->cause.status = RMQ_OK;
	return true;
}

static bool
read_more(struct connection *c)
{
	ssize_t n;

	if (connection_choked(c))
		return true;
	if (!make_room(c))
		return connection_down(c, RMQ_SYSTEM, 0, "out of memory");
	n = transport_read(&c->transport, c->in + c->in_end, c->in_size - c->in_end, &c->cause);
	if (n == 0)
		rmq_fail(&c->cause, RMQ_UNAVAILABLE, 0, "the server closed it");
	if (n == 0 || n == -2)
		return ended(c);
	if (n > 0) {
		c->in_end += (size_t)n;
		c->bytes_read += (size_t)n;
		c->in_filled = c->in_end == c->in_size;
		c->unparsed = true;
		c->hung_up = c->hung_up && c->end_is_final;
		if (!c->hung_up)
			c->last_received = rmq_now();
	}
	return true;
}

/*
 * poll() says so again and again, while nothing more can be read.  What came before is taken first; but if we are
 * choked by what we have to say, there is nobody left to hear it.
 */
static bool
hung_up(struct connection *c)
{
	c->hung_up = true;
	if (c->out.len < OUT_MOST)
		return true;
	rmq_fail(&c->cause, RMQ_UNAVAILABLE, 0, "the server closed it");
	return connection_lost(c);
}

bool
connection_gone(const struct connection *c)
{
	return c->hung_up && (connection_choked(c) || has_input_to_keep(c));
}

bool
connection_input(struct connection *c, short revents)
{
	if (c->state == CONNECTION_REACHING)
		return reach(c);
	if (c->state == CONNECTION_DOWN || c->state == CONNECTION_CLOSED)
		return c->state != CONNECTION_DOWN;
	if (revents & (POLLERR | POLLHUP) && connection_choked(c))
		return hung_up(c);
	if (revents & POLLOUT)
		c->transport.full = false;
	if (c->stuck_since != 0 && (revents & POLLOUT || c->blocked))
		c->stuck_since = rmq_now();
	return (revents == 0 && !connection_has_more(c)) || read_more(c);
}

int
connection_peek(struct connection *c, size_t offset, struct frame *f)
{
	size_t start = c->in_start + offset;
	int n = start < c->in_end ? codec_frame(f, c->in + start, c->in_end - start, c->frame_max, &c->cause) : 0;

	if (n == 0)
		c->unparsed = false;
	if (n == -1)
		connection_lost(c);
	return n;
}

void
connection_skip(struct connection *c, size_t size)
{
	c->in_start += size;
	if (c->in_start == c->in_end)
		c->in_start = c->in_end = 0;
}

/* As long as the other side may be silent it may be deaf, too; while it is blocked, it says when that ends. */
static int64_t
deaf_until(const struct connection *c)
{
	int64_t limit = c->heartbeat > 0 ? 2 * c->heartbeat : c->config->reply_limit;

	return c->stuck_since == 0 || c->blocked || limit < 0 ? INT64_MAX : c->stuck_since + limit;
}

void
connection_ask_heartbeat(struct connection *c, int64_t seconds)
{
	c->long_heartbeat = seconds;
}

bool
connection_has_long_heartbeat(const struct connection *c)
{
	return c->peer_heartbeat > c->heartbeat;
}

bool
connection_is_amqproxy(const struct connection *c)
{
	return strcmp(c->server_product, "AMQProxy") == 0;
}

/* AMQProxy sends a heartbeat only after its client has been silent for half of the interval, rounded up to seconds. */
static int64_t
heartbeat_at(const struct connection *c)
{
	enum { AMQPROXY_DELAY_MS = 750 };

	return c->last_sent + c->heartbeat / 2 + (connection_is_amqproxy(c) ? AMQPROXY_DELAY_MS : 0);
}

static int64_t
dead_at(const struct connection *c, bool in_message)
{
	int64_t heartbeat = in_message ? c->heartbeat : c->peer_heartbeat;

	return connection_choked(c) || connection_gone(c) ? INT64_MAX : c->last_received + 2 * heartbeat;
}

bool
connection_timers(struct connection *c, int64_t now, bool may_send, bool in_message)
{
	static const uint8_t beat[] = { FRAME_HEARTBEAT, 0, 0, 0, 0, 0, 0, FRAME_END };
	bool beats = c->heartbeat > 0 && c->state >= CONNECTION_OPENING && c->state != CONNECTION_CLOSED;

	if (now >= address_greeting_deadline(c)) {
		rmq_fail(&c->error, RMQ_UNAVAILABLE, 0, "no answer from %s: timed out%s", c->peer,
		    connection_port_hint(c));
		return address_next(c);
	}
	if (beats && now >= dead_at(c, in_message) && has_input_to_keep(c)) {
		c->hung_up = true;
	} else if (beats && now >= dead_at(c, in_message)) {
		rmq_fail(&c->cause, RMQ_UNAVAILABLE, 0, "no data or heartbeat for %lld s",
		    (long long)(now - c->last_received) / 1000);
		return connection_lost(c);
	}
	if (now >= deaf_until(c)) {
		rmq_fail(&c->cause, RMQ_UNAVAILABLE, 0, "the broker has not read any data for %lld s",
		    (long long)(now - c->stuck_since) / 1000);
		return connection_lost(c);
	}
	if (beats && may_send && c->out.len == 0 && now >= heartbeat_at(c))
		rmq_buffer_add(&c->out, beat, sizeof beat);
	return true;
}

int64_t
connection_deadline(const struct connection *c, bool in_message)
{
	int64_t dead, beat, deaf = deaf_until(c);

	if (c->state == CONNECTION_REACHING)
		return transport_deadline(&c->transport);
	if (address_greeting_deadline(c) < deaf)
		return address_greeting_deadline(c);
	if (c->heartbeat == 0 || c->state < CONNECTION_OPENING || c->state == CONNECTION_CLOSED)
		return deaf;
	beat = c->out.len > 0 || c->transport.full || transport_holds_back(&c->transport) ? INT64_MAX : heartbeat_at(c);
	dead = dead_at(c, in_message);
	if (deaf < beat)
		beat = deaf;
	return beat < dead ? beat : dead;
}
