/* SPDX-License-Identifier: MIT */
/*
 * --checkpoint: a file that says where in its stream the next run goes on.
 *
 * It has the offset after the last message that was written, and synced in a file.  Until there was one it has the
 * offset at which the first run began: see probe.c.
 *
 * A stream that was made anew sends nothing before it has come as far, and one that drops what is old may have dropped
 * more than was read.  So reading begins with the last message that was written, which has to come first.  If nothing
 * comes, reading begins with the first message there is: an empty stream has dropped all, and its next message is the
 * first one.  One that has older messages is asked for the last one again; if that does not come either, the replica
 * may lag, so the leader is asked for its length.  If that ends earlier too, it is another stream, and all of
 * it is new.
 *
 * The same is repeated after a lost connection or a cancel, also without a file.  The last message is known then, so
 * another body at its offset reveals a new stream of any length.
 */

#include <errno.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include <rmq_probe.h>

#include "consume/bookmark.h"
#include "loop/limits.h"
#include "message/headers.h"
#include "message/pairs.h"
#include "tool/state.h"
#include "tool/tool.h"

enum {
	PAUSE = 1000,			/* ms from one save to the next */
	SILENCE = 500, PATIENCE = 5000,	/* ms for the message that was written last; the second time */
	MAX_COUNTS = 6,			/* of a lagging replica's stream, in a run that is to end by itself */
	HASHED = 256			/* bytes at the start of a body */
};

static const char	*file;		/* NULL: there is none */
static struct state	 state;
static const char	*vhost;
static uint64_t		 saved;		/* offset */
static bool		 positioned;	/* the file has one */
static bool		 saw_gap;
static int64_t		 saved_at;
static uint64_t		 begin;		/* what is before this offset was written earlier; 0: nothing was */
static uint64_t		 reached;	/* the offset after this run's latest delivery; 0: there was none */
static uint64_t		 last_body;	/* the hash of that one */
static uint64_t		 cookie_base;	/* the cookies up to here are those of earlier streams of this name */
static uint64_t		 first_offset;	/* of the stream, once it was read from there */
static unsigned		 counts;	/* that did not show a recreated stream */
static uint64_t		 count_cookie;	/* 0: no count is in flight */
static bool		 gave_up;	/* on a replica that lags */
static int		 error;		/* errno of the save that failed */

/* What is to come first. */
static enum {
	ANY,		/* whatever there is */
	LAST,		/* the message before `begin' */
	FIRST,		/* the first one there is, because that did not come */
	LAST_AGAIN,	/* because there are older ones */
	RESTART		/* nothing, until the subscription to a new stream has ended */
} awaited;

static void
take(json_t *json)
{
	const char *its_vhost = "", *queue = "";
	json_int_t version = 0, offset = 0;
	json_error_t e;

	if (json_unpack_ex(json, &e, JSON_STRICT, "{s:I, s:s, s:s, s?I}", "version", &version, "vhost", &its_vhost,
	    "queue", &queue, "offset", &offset) == -1)
		state_refuse(&state, "the checkpoint is damaged: %s", e.text);
	if (version != 1)
		state_refuse(&state, "its format version is unknown; upgrade rmq-tools");
	if (offset < 0)
		state_refuse(&state, "the checkpoint is damaged: its offset is negative");
	if (strcmp(queue, state.what) != 0 || strcmp(its_vhost, vhost) != 0)
		state_refuse(&state, "the file belongs to queue '%s' in virtual host '%s'", queue, its_vhost);
	saved = (uint64_t)offset;
	positioned = json_object_get(json, "offset") != NULL;
}

/* false: errno tells why. */
static bool
write_state(uint64_t offset)
{
	json_t *json = json_pack("{s:i, s:s, s:s}", "version", 1, "vhost", vhost, "queue", state.what);
	char *text = NULL;
	bool ok;

	if (positioned)
		json_object_set_new(json, "offset", json_integer((json_int_t)offset));
	text = json_dumps(json, JSON_PRESERVE_ORDER);
	json_decref(json);
	errno = ENOMEM;
	ok = text != NULL && state_save(&state, text);
	free(text);
	return ok;
}

/* Where the user said is for the first run alone; without a word that misses nothing. */
static void
choose_offset(void)
{
	const char *wrong = NULL;

	begin = saved;
	if (positioned)
		awaited = saved > 0 ? LAST : FIRST;
	if (positioned || !headers_have(consumer_arguments, STREAM_OFFSET))
		wrong = pairs_add_typed(&consumer_arguments, STREAM_OFFSET, RMQ_STRING, "first");
	if (wrong != NULL)
		tool_fail(EX_OSERR, "cannot receive: out of memory");
}

/* 0: from the first message on. */
static uint64_t
next_offset(void)
{
	if (awaited == FIRST || awaited == RESTART)
		return 0;
	return awaited == ANY ? begin : begin - 1;
}

void
bookmark_start(struct rmq *mq)
{
	if (begin > 0)
		rmq_read_from(mq, 0, next_offset());
}

/* The subscription begins anew when this one has ended: see driver_scan_event(). */
static void
read_again(struct rmq *mq)
{
	rmq_read_from(mq, 0, next_offset());
	rmq_stop_consuming(mq);
}

void
bookmark_open(const char *name, const struct consume *what, const struct rmq_config *config)
{
	json_t *json;

	file = name;
	if (what->nqueues != 1 || what->queues[0] == NULL)
		tool_usage("--checkpoint needs exactly one stream; name it with --queue");
	vhost = config->uris[0].vhost;
	json = state_open(&state, file, what->queues[0]);
	if (json != NULL)
		take(json);
	else if (!write_state(0))
		tool_fail(EX_CANTCREAT, "cannot write checkpoint '%s': %s", file, strerror(errno));
	json_decref(json);
	choose_offset();
}

bool
bookmark_resumes(void)
{
	return positioned;
}

bool
bookmark_lacks_position(void)
{
	return file != NULL && !positioned;
}

void
bookmark_set_position(uint64_t offset)
{
	positioned = true;
	if (!write_state(offset))
		error = errno;
	saved = offset;
}

/* Offsets have gaps, so nobody knows whether there was a message. */
static void
tell_gap(uint64_t offset)
{
	saw_gap = saw_gap || offset > begin;
	if (offset > begin)
		tool_warn("stream '%s' now begins at offset %" PRIu64 ": its retention has removed any unread messages "
		    "from offset %" PRIu64 " up to there", state.what, offset, begin);
}

bool
bookmark_saw_gap(void)
{
	return saw_gap;
}

void
bookmark_lost(struct rmq *mq, const char *stream)
{
	state.what = stream;
	begin = reached > 0 ? reached : saved;
	if (begin == 0)
		return;
	awaited = LAST;
	counts = 0;
	bookmark_start(mq);
}

static void
restart(struct rmq *mq, const char *evidence)
{
	tool_warn("stream '%s' %s the %s (offset %" PRIu64 "), so it was recreated; reading it from the start",
	    state.what, evidence, file != NULL ? "checkpoint" : "last position", begin - 1);
	cookie_base += begin;
	begin = reached = 0;
	if (file != NULL)
		bookmark_set_position(0);
	awaited = RESTART;
	read_again(mq);
}

void
bookmark_stopped(void)
{
	awaited = awaited == RESTART ? ANY : awaited;
}

bool
bookmark_passed(struct rmq *mq, uint64_t offset, struct rmq_bytes body)
{
	uint64_t hash = rmq_hash(body.len, (struct rmq_bytes){ body.len < HASHED ? body.len : HASHED, body.data });

	if (awaited != ANY && offset + 1 == reached && hash != last_body)
		restart(mq, "has another message at");
	if (awaited == RESTART) {
		read_again(mq);
		return true;
	}
	if (awaited != ANY && offset + 1 < begin) {
		if (awaited == FIRST)
			first_offset = offset;
		awaited = LAST_AGAIN;
		read_again(mq);
		return true;
	}
	if (awaited != ANY)
		tell_gap(offset);
	awaited = ANY;
	if (offset + 1 >= begin) {
		reached = offset + 1;
		last_body = hash;
	}
	/* On a full disk, every run would otherwise print the same messages before it fails. */
	if (file != NULL && offset >= begin && !state.saved && error == 0)
		bookmark_set_position(positioned ? saved : offset);
	return offset < begin || error != 0;
}

uint64_t
bookmark_cookie(uint64_t offset)
{
	return cookie_base + offset + 1;
}

/* While others are on their way to the output, the place is theirs. */
void
bookmark_left_out(struct output *out, uint64_t offset)
{
	if (out->error == 0 && !output_pending(out) && offset >= begin && awaited != RESTART &&
	    bookmark_cookie(offset) > out->settled)
		out->settled = bookmark_cookie(offset);
}

int64_t
bookmark_deadline(int64_t quiet_since)
{
	return awaited == ANY || awaited == FIRST ? -1 : quiet_since + (awaited == LAST ? SILENCE : PATIENCE);
}

void
bookmark_look_further(struct rmq *mq)
{
	if (awaited == LAST) {
		awaited = FIRST;
		read_again(mq);
	} else if (awaited == LAST_AGAIN && count_cookie == 0) {
		count_cookie = rmq_look_at_queue(mq, state.what);
	}
}

/* A node that cannot reach the leader reports no messages, although older ones have arrived. */
bool
bookmark_counted(struct rmq *mq, const struct rmq_event *e, bool stopping)
{
	if (e->cookie != count_cookie)
		return false;
	count_cookie = 0;
	if (awaited != LAST_AGAIN || stopping)
		return true;
	if (e->count == RMQ_COUNT_NONE || (e->messages > 0 && first_offset + e->messages < begin)) {
		restart(mq, "ends before");
	} else if (++counts == 1) {
		tool_warn("warning: this node's replica of stream '%s' has not reached the checkpoint (offset %" PRIu64
		    "); waiting", state.what, begin - 1);
	} else if (counts >= MAX_COUNTS && (limit_options.until_empty || limit_options.idle_timeout >= 0)) {
		gave_up = true;
	}
	return true;
}

bool
bookmark_good(void)
{
	return error == 0 && !gave_up;
}

int64_t
bookmark_time(uint64_t cookie)
{
	return file == NULL || error != 0 || cookie <= cookie_base + saved ? -1 : saved_at + PAUSE;
}

void
bookmark_save(uint64_t cookie)
{
	if (bookmark_time(cookie) < 0)
		return;
	bookmark_set_position(cookie - cookie_base);
	saved_at = rmq_now();
}

int
bookmark_status(bool connected)
{
	if (error != 0)
		return EX_IOERR;
	return awaited == LAST_AGAIN && connected ? EX_TEMPFAIL : EX_OK;
}

void
bookmark_report(void)
{
	if (error != 0)
		tool_warn("cannot write checkpoint '%s': %s", file, strerror(error));
	else
		tool_warn("cannot tell whether stream '%s' was recreated: the run ended before the checkpoint's "
		    "message (offset %" PRIu64 ") arrived; allow more time", state.what, begin - 1);
}
