/* SPDX-License-Identifier: MIT */
/* Sends the lines of rpc-call -l, and saves those that a run leaves unsent. */
#include <sys/stat.h>

#include <errno.h>
#include <string.h>

#include "input/pipe.h"
#include "input/source.h"
#include "loop/status.h"
#include "message/properties.h"
#include "output/print.h"
#include "rpc/run.h"
#include "tool/plural.h"
#include "tool/tool.h"

#define TOO_LONG "cannot send %s: longer than %zu bytes (see --max-message)"

/* Returns true while a new line would overtake one that the broker has refused. */
static bool
has_refused_line(const struct rpc_run *run)
{
	if (!rpc_backoff_is_active(&run->backoff, run->mq))
		return false;
	if (run->target.what->queue != NULL)
		return true;
	/* Of an exchange's queues, one can keep refusing a line that the server of another has already answered. */
	return requests_find(&run->requests, run->backoff.line) != NULL;
}

bool
rpc_may_send(const struct rpc_run *run)
{
	return run->target.found && requests_may_send(&run->requests) && !has_refused_line(run);
}

void
rpc_undelivered(struct rpc_run *run, uint64_t number, int status, struct rmq_bytes why)
{
	struct request *r = requests_find(&run->requests, number);

	if (r == NULL)
		return;
	rpc_fail(run, status, "cannot send %s to %s: %.*s", rpc_line_name(r), run->target.what->name, RMQ_TEXT(why));
	requests_settle(&run->requests, r, REQUEST_UNDELIVERED);
}

/* The other causes of a refusal are properties, which all lines share. */
void
rpc_refused(struct rpc_run *run, const struct rmq_event *e)
{
	struct request *r = requests_find(&run->requests, e->cookie);

	if (r == NULL || !run->requests.gapless || e->refusal->kind != RMQ_REFUSAL_TOO_LARGE) {
		rpc_undelivered(run, e->cookie, status_of_refusal(e->code, EX_DATAERR), e->text);
		return;
	}
	tool_warn("cannot send %s to %s: %.*s", rpc_line_name(r), run->target.what->name, RMQ_TEXT(e->text));
	requests_settle(&run->requests, r, REQUEST_SKIPPED);
}

static struct request *
add_request(struct rpc_run *run, uint64_t number, struct rmq_bytes line)
{
	struct request *r = requests_add(&run->requests, number, line);

	if (r == NULL)
		rpc_fail(run, EX_OSERR, "cannot send %s: out of memory", source_line(run->in, number));
	return r;
}

static void
send_line(struct rpc_run *run, struct rmq_bytes line)
{
	uint64_t number = run->in->records + 1;
	struct rpc_request r = { *properties_make(), line, .expires_at = run->deadline, .cookie = number };
	struct request *added = add_request(run, number, line);
	struct rmq_error why;

	if (added == NULL)
		return;
	input_next(run->in, &line);
	added->end = run->in->end;
	if (number == 1)
		source_hint(run->in, line);
	if (run->requests.unanswered == 1)
		run->active_at = rmq_now();
	r.properties.correlation_id = reply_queue_id(&run->queue, number);
	r.properties.reply_to = rmq_bytes(run->queue.name);
	print_chat_body(&run->out, " [x] Requesting ", line);
	if (!rpc_target_send(&run->target, run->mq, &r, &why))
		rpc_undelivered(run, number, status_of(why.status), rmq_bytes(why.text));
}

static void
read_failed(struct rpc_run *run)
{
	rpc_fail(run, run->in->error == ENOMEM ? EX_OSERR : EX_IOERR, "cannot read %s: %s", run->in->name,
	    strerror(run->in->error));
}

/*
 * Rejects a line that is too long to be kept, which must be the oldest one.  Its last piece goes the way of a failed
 * line, and so moves the mark.
 */
static void
skip_line(struct rpc_run *run)
{
	struct input *in = run->in;
	enum input_status status;
	struct rmq_bytes piece;
	struct request *r;

	tool_warn(TOO_LONG, source_line(in, in->records + 1), in->max_message);
	while ((status = input_skip(in, &piece)) == INPUT_MORE && rejects_write_piece(&run->rejects, piece, false))
		input_read(in);
	if (status == INPUT_FAILED)
		read_failed(run);
	if (status == INPUT_RECORD && (r = add_request(run, in->records, piece)) != NULL) {
		r->end = in->end;
		requests_settle(&run->requests, r, REQUEST_SKIPPED);
	}
	rpc_print_replies(run);
	rpc_finish_requests(run, false);
}

void
rpc_send_lines(struct rpc_run *run)
{
	struct input *in = run->in;
	enum input_status next = INPUT_MORE;
	struct rmq_bytes line;

	while (rpc_may_send(run)) {
		next = input_peek(in, &line);
		if (next == INPUT_RECORD && run->link.up && rmq_can_publish(run->mq))
			send_line(run, line);
		else if (next == INPUT_TOO_LONG && run->requests.gapless && requests_are_empty(&run->requests))
			skip_line(run);
		else
			break;
	}
	if (next == INPUT_END)
		requests_stop(&run->requests, EX_OK);
	else if (next == INPUT_TOO_LONG && !run->requests.gapless)
		rpc_fail(run, EX_DATAERR, TOO_LONG, source_line(in, in->records + 1), in->max_message);
	else if (next == INPUT_INVALID)
		rpc_fail(run, EX_DATAERR, "cannot read %s: %s", in->name, in->problem);
	else if (next == INPUT_FAILED)
		read_failed(run);
}

/*
 * Copies the unsent rest of a regular file to the reject file, and returns whether there was any.  One byte is held
 * back until the end of the input, so that the last piece is not empty and shows whether a final newline is missing.
 */
static bool
reject_rest_of_file(struct rpc_run *run)
{
	struct input *in = run->in;
	struct rmq_bytes piece;

	do {
		if (!in->at_end)
			input_read(in);
		piece = input_take(in, in->at_end ? 0 : 1);
		if (piece.len > 0 && !rejects_write_piece(&run->rejects, piece, in->at_end))
			break;
	} while (run->rejects.name != NULL && !in->at_end && in->error == 0);
	if (in->error != 0)
		read_failed(run);
	return piece.len > 0 || !in->at_end;
}

static bool
reject_read_lines(struct rpc_run *run)
{
	struct input *in = run->in;
	uint64_t sent = in->records;
	bool unread;
	enum input_status status;
	struct rmq_bytes line;
	size_t partial;

	in->max_message = SIZE_MAX;
	for (;;) {
		if (run->rejects.keeps)
			input_complete_record(in, run->interrupt.signal != 0);
		if ((status = input_next(in, &line)) != INPUT_RECORD)
			break;
		rejects_write_piece(&run->rejects, line, true);
	}
	if ((partial = input_take(in, 0).len) > 0 && status != INPUT_INVALID)
		tool_warn("an incomplete record of %zu byte%s was read from %s but not sent", partial, plural(partial),
		    in->name);
	unread = input_has_unread(in);
	if (unread && run->rejects.name != NULL)
		tool_warn("input remains unread in %s, and is not in '%s'", in->name, run->rejects.name);
	return unread || partial > 0 || in->records > sent;
}

bool
rpc_reject_unsent(struct rpc_run *run)
{
	struct stat st;

	if (run->requests.gapless)
		return input_peek(run->in, NULL) != INPUT_END && run->in->end < input_size(run->in);
	if (fstat(run->in->fd, &st) == -1 || S_ISREG(st.st_mode))	/* Only a file system can fail to answer. */
		return reject_rest_of_file(run);
	return reject_read_lines(run);
}

/* The same command would fail at the same bad line, and its > would erase the replies so far. */
void
rpc_finish_backup(struct rpc_run *run)
{
	const char *first_step = "";
	bool has_output = run->requests.succeeded + run->requests.failed > 0 && !run->out.escape && !run->out.appends;

	if (run->requests.error == EX_DATAERR)
		first_step = "repair or remove each bad line in it, set any output aside, and then ";
	else if (has_output)
		first_step = "set this output aside, and then ";
	rejects_finish_backup(&run->rejects, run->in, first_step);
}
