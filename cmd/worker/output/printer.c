/* SPDX-License-Identifier: MIT */
/* See printer.h. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "loop/loop.h"
#include "tool/tool.h"
#include "worker/output/inherited.h"
#include "worker/output/printer.h"

enum { CHUNK = 64 * 1024, CHUNKS_PER_TURN = 64 };
enum { FD_OUT, FD_ERR, OWN_FDS };

struct printout {
	TAILQ_ENTRY(printout)	 link;
	struct printouts	*list;		/* the printer's list that has it; NULL: it is finished */
	struct printer		*printer;
	void			*owner;
	struct command_pipe	*pipe;		/* its source is one of these two; a handler's job has neither */
	const struct captured	*captured;
	uint64_t		 end;		/* for a handler's job: the size of the output when it ended */
	struct lines		 lines;		/* adds the tags to `captured' */
	int64_t			 offset;	/* how much of `captured' has been added to the output */
	uint64_t		 cookie;	/* marks its end in the output; 0: it has not all been added */
	bool			 cut_off;	/* its pipe was closed early */
};

void
printer_open(struct printer *p, const struct printer_config *config)
{
	*p = (struct printer){ .config = *config };
	TAILQ_INIT(&p->running);
	TAILQ_INIT(&p->ended);
	if (config->mode != PRINT_NOTHING)
		output_open(&p->out, STDOUT_FILENO, false, 1);
	output_open(&p->err, STDERR_FILENO, false, 1);
	if (config->by_line) {
		output_keep_lines(&p->out);
		output_keep_lines(&p->err);
	}
}

void
printer_close(struct printer *p)
{
	pipes_free(&p->pipes);
	if (p->config.mode != PRINT_NOTHING)
		output_close(&p->out);
	output_close(&p->err);
}

void
printer_chat(struct printer *p, const char *line)
{
	if (p->config.mode != PRINT_CHAT)
		return;
	output_add(&p->out, line, strlen(line));
	output_end(&p->out, 0);
}

static void
move_to(struct printout *job, struct printouts *list)
{
	if (job->list != NULL)
		TAILQ_REMOVE(job->list, job, link);
	job->list = list;
	if (list != NULL)
		TAILQ_INSERT_TAIL(list, job, link);
}

static struct printout *
printout_new(struct printer *p, void *owner)
{
	struct printout *job = calloc(1, sizeof *job);

	if (job != NULL) {
		job->printer = p;
		job->owner = owner;
		move_to(job, &p->running);
	}
	return job;
}

void
printer_remove(struct printout *job)
{
	if (job == NULL)
		return;
	move_to(job, NULL);
	if (job->pipe != NULL)
		pipe_release(job->pipe);
	lines_free(&job->lines);
	free(job);
}

struct printout *
printer_add_pipe(struct printer *p, void *owner, const char *tag, int *writer)
{
	struct printout *job = printout_new(p, owner);

	if (job == NULL || (job->pipe = pipe_open(&p->pipes, &p->out, tag, writer)) == NULL) {
		printer_remove(job);
		return NULL;
	}
	return job;
}

struct printout *
printer_add_captured(struct printer *p, void *owner, const char *tag, const struct captured *captured)
{
	struct printout *job = printout_new(p, owner);

	if (job == NULL || !lines_begin(&job->lines, &p->out, tag, true)) {
		printer_remove(job);
		return NULL;
	}
	job->captured = captured;
	return job;
}

struct printout *
printer_add_request(struct printer *p, void *owner)
{
	return printout_new(p, owner);
}

static bool
is_request(const struct printout *job)
{
	return job->printer->config.mode == PRINT_HANDLERS;
}

int64_t
printer_job_size(const struct printout *job)
{
	if (is_request(job))
		return -1;
	return (int64_t)(job->pipe != NULL ? job->pipe->received : job->captured->size);
}

static bool
is_written(const struct printout *job)
{
	if (is_request(job))
		return job->printer->out.written >= job->end;
	return job->cookie != 0 && job->printer->out.settled >= job->cookie;
}

bool
printer_has_lost(const struct printout *job)
{
	if (job->cut_off)
		return true;
	return job->printer->out.error != 0 && printer_job_size(job) != 0 && !is_written(job);
}

static void
mark_end(struct printout *job)
{
	job->cookie = ++job->printer->last_cookie;
	output_end(&job->printer->out, job->cookie);
}

/* Adds as much as the output takes.  Tags make a chunk longer, so each is written before the next. */
static void
add_captured(struct printout *job)
{
	struct output *out = &job->printer->out;
	char chunk[CHUNK];

	for (int i = 0; i < CHUNKS_PER_TURN && !output_full(out); i++) {
		ssize_t n = captured_read(job->captured, chunk, sizeof chunk, job->offset);

		if (n == -1) {
			output_fail(out, errno);
			return;
		}
		if (n == 0) {
			lines_finish(&job->lines);
			mark_end(job);
			return;
		}
		lines_add(&job->lines, chunk, (size_t)n);
		output_io(out, 0);
		job->offset += n;
	}
}

static void
drain_pipe(struct printout *job)
{
	if (job->cookie == 0 && pipe_drained(job->pipe))
		mark_end(job);
}

/* Returns the captured output that is being added to ours, or is next. */
static struct printout *
current_captured(const struct printer *p)
{
	struct printout *job;

	TAILQ_FOREACH(job, &p->ended, link)
		if (job->captured != NULL && job->cookie == 0)
			return job;
	return NULL;
}

bool
printer_job_ended(struct printout *job)
{
	bool has_unread = false;

	job->end = job->printer->out.added;
	if (job->pipe != NULL) {
		drain_pipe(job);
		has_unread = job->cookie == 0;
	}
	if (!has_unread && !job->cut_off && printer_job_size(job) == 0)
		move_to(job, NULL);
	else
		move_to(job, &job->printer->ended);
	return job->list != NULL;
}

/* Commands that write more get SIGPIPE, as if they had the worker's standard output. */
static void
cut_off_pipes(struct printouts *list)
{
	struct printout *job;

	TAILQ_FOREACH(job, list, link)
		if (job->pipe != NULL && job->pipe->fd != -1 && !is_written(job)) {
			job->cut_off = true;
			pipe_close(job->pipe);
		}
}

/* Handlers that print nothing do not need a reader, and jobs that print nothing do not need a terminal. */
static bool
needs_output(const struct printer *p)
{
	const struct printout *job;

	if (p->out.written < p->out.added)
		return true;
	if (p->config.mode == PRINT_HANDLERS)
		return false;
	TAILQ_FOREACH(job, &p->ended, link)
		if (printer_has_lost(job))
			return true;
	return !inherited_has_hung_up(STDOUT_FILENO);
}

/* Unlike a filter, a worker does not end in silence, because the rest of its queue stays undone. */
static void
report_no_reader(const struct printer *p)
{
	bool has_jobs = !TAILQ_EMPTY(&p->running) || !TAILQ_EMPTY(&p->ended);
	const char *usual = has_jobs ? "requeuing the job and stopping" : "stopping";

	if (p->config.mode != PRINT_CHAT)
		tool_warn("cannot write standard output: its reader has exited; %s",
		    p->stop_deletes_queue ? PRINTER_DELETING_STOP : usual);
}

static void
check_error(struct printer *p)
{
	struct shutdown *shutdown = p->config.shutdown;
	const struct reader *reader = &p->out.reader;
	int error = p->out.error;

	if (error == 0 || p->failed || shutdown->stage >= STAGE_RELEASING || !needs_output(p))
		return;
	p->failed = true;
	if (error == EPIPE && reader->tracked && !reader_report_loss(reader) && reader_pending(reader))
		tool_warn("the reader left output unread; its messages go back to their queue");
	if (error == EPIPE && loop_sigpipe_was_default()) {
		report_no_reader(p);
		shutdown_request(shutdown, SHUTDOWN_BROKEN_PIPE, 0);
	} else {
		tool_warn("cannot write standard output: %s", strerror(error));
	}
	cut_off_pipes(&p->running);
	cut_off_pipes(&p->ended);
	shutdown_request(shutdown, SHUTDOWN_ERROR, EX_IOERR);
}

static void
add_printouts(struct printer *p)
{
	struct printout *job;

	output_track_reader(&p->out, p->config.ends_by_itself || shutdown_requested(p->config.shutdown));
	TAILQ_FOREACH(job, &p->ended, link)
		if (job->pipe != NULL)
			drain_pipe(job);
	while (!output_full(&p->out) && (job = current_captured(p)) != NULL) {
		add_captured(job);
		if (job->cookie == 0)
			break;
	}
}

void
printer_run(struct printer *p)
{
	if (p->config.mode == PRINT_NOTHING)
		return;
	if (p->config.mode == PRINT_JOBS)
		add_printouts(p);
	output_io(&p->out, 0);
	check_error(p);
}

void *
printer_next_finished(struct printer *p)
{
	struct printout *job;

	TAILQ_FOREACH(job, &p->ended, link)
		if (is_written(job) || printer_has_lost(job)) {
			move_to(job, NULL);
			return job->owner;
		}
	return NULL;
}

bool
printer_is_blocked(const struct printer *p)
{
	if (p->config.mode == PRINT_HANDLERS && p->out.error == 0 && output_full(&p->out))
		return true;
	return p->err.error == 0 && output_full(&p->err);
}

bool
printer_has_pending(const struct printer *p)
{
	return p->err.error == 0 && (output_pending(&p->err) || pipes_pending(&p->pipes));
}

static bool
may_get_more(const struct printer *p, const struct output *out)
{
	return out->error == 0 && (out->written < out->added || pipes_any_open(&p->pipes, out));
}

bool
printer_may_get_more(const struct printer *p)
{
	return may_get_more(p, &p->out) || may_get_more(p, &p->err);
}

bool
printer_is_held_up(const struct printer *p)
{
	return (p->out.error == 0 && p->out.written < p->out.added) ||
	    (p->err.error == 0 && p->err.written < p->err.added);
}

void
printer_close_pipes(struct printer *p)
{
	pipes_close_all(&p->pipes, &p->out);
	pipes_close_all(&p->pipes, &p->err);
	output_io(&p->out, 0);
	output_io(&p->err, 0);
}

/* Once the last job's output is written, it no longer matters whether the reader exits. */
static bool
watches_output(const struct printer *p)
{
	if (p->config.mode == PRINT_NOTHING || p->out.error != 0)
		return false;
	return p->config.shutdown->stage < STAGE_RELEASING || output_pending(&p->out);
}

struct pollfd *
printer_prepare(struct printer *p, size_t before, size_t *nfds)
{
	struct pollfd *fds = pipes_poll(&p->pipes, before + OWN_FDS), *own;

	if (fds == NULL)
		return NULL;
	own = fds + before;
	own[FD_OUT] = own[FD_ERR] = (struct pollfd){ .fd = -1 };
	if (watches_output(p)) {
		own[FD_OUT].fd = p->out.fd;
		own[FD_OUT].events = current_captured(p) != NULL ? POLLOUT : output_events(&p->out);
	}
	if (p->err.error == 0)
		own[FD_ERR] = (struct pollfd){ .fd = p->err.fd, .events = output_events(&p->err) };
	*nfds = before + OWN_FDS + p->pipes.nfds;
	return fds;
}

void
printer_polled(struct printer *p, size_t before)
{
	const struct pollfd *own = p->pipes.fds + before;

	pipes_read(&p->pipes, before + OWN_FDS);
	if (p->config.mode != PRINT_NOTHING)
		output_io(&p->out, own[FD_OUT].revents);
	output_io(&p->err, own[FD_ERR].revents);
}

int64_t
printer_deadline(const struct printer *p)
{
	return watches_output(p) ? output_deadline(&p->out) : -1;
}
