/* SPDX-License-Identifier: MIT */
/*
 * Standard output and error on their way from commands to ours.
 */
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "loop/limits.h"
#include "loop/loop.h"
#include "output/progress.h"
#include "tool/tool.h"
#include "worker/job/output_file.h"
#include "worker/results.h"
#include "worker/tag.h"
#include "worker/worker.h"

enum {
	CHUNK = 64 * 1024,
	MOST_CHUNKS = 64	/* in one turn of the loop, which has more to do */
};

static enum output_mode
chosen(void)
{
	if (work_output_options.collect)
		return OUTPUT_PIECE;
	return work_output_options.tag != NULL ? OUTPUT_LINES : OUTPUT_OURS;
}

static void
refuse_options(void)
{
	const struct work_output_options *o = &work_output_options;

	if (o->tag != NULL || o->collect || o->joblog != NULL)
		tool_usage("--%s needs a command", o->tag != NULL ? o->tag : o->collect ? "collect" : "joblog");
}

void
results_begin(struct worker *w)
{
	if (w->command == NULL)
		refuse_options();
	if (work_output_options.tag != NULL)
		tag_compile();
	w->output = chosen();
	w->output_linked = named_is_linked(STDOUT_FILENO);
	w->writes = w->chats || w->output != OUTPUT_OURS;
	if (w->writes)
		output_open(&w->out, STDOUT_FILENO, false, 1);
	output_open(&w->err, STDERR_FILENO, false, 1);
}

void
results_end(struct worker *w)
{
	if (w->writes)
		output_close(&w->out);
	output_close(&w->err);
}

static bool
open_file(struct worker *w, struct task *t, const char *tag, int *fd)
{
	if (tag == NULL && w->out.escape && progress_time() != -1)
		tag = "";	/* The progress line would overwrite a last line without a newline. */
	if (!lines_begin(&t->output.lines, &w->out, tag, true) || (t->output.file = output_file_open()) == -1)
		return false;
	return (*fd = fcntl(t->output.file, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)) != -1;
}

static bool
open_output(struct worker *w, struct task *t, const char *tag, int *fd)
{
	if (task_publishes_output(t) || w->output == OUTPUT_PIECE)
		return open_file(w, t, tag, fd);
	if (w->output == OUTPUT_OURS)
		return true;
	return (t->output.pipe = pipe_open(&w->pipes, &w->out, tag, fd)) != NULL;
}

bool
results_open(struct worker *w, struct task *t, struct runner_request *request)
{
	bool shows = progress_time() != -1;	/* on the same terminal: then lines come whole */
	bool errors = shows || work_output_options.tag != NULL || t->queue->copies.state == COPIES_ON;
	const char *tag;

	if (w->command == NULL || w->resident)
		return true;
	if (!open_output(w, t, tag_of(w, request, &w->out), &request->output))
		return false;
	if ((tag = tag_of(w, request, &w->err)) == NULL && shows)
		tag = "";
	request->output_file = t->output.file;
	return !errors || (t->errors = pipe_open(&w->pipes, &w->err, tag, &request->errors)) != NULL;
}

/* All of it was added: it is there when the record that ends here is. */
static void
end_output(struct worker *w, struct task *t)
{
	t->output.begun = false;
	t->output.cookie = ++w->last_cookie;
	output_end(&w->out, t->output.cookie);
}

/* As much of the file as is taken now; escaped or tagged it is more, so it does not wait for the next chunk. */
static void
add_piece(struct worker *w, struct task *t)
{
	char chunk[CHUNK];
	ssize_t n = 1;

	for (int i = 0; i < MOST_CHUNKS && n > 0 && !output_full(&w->out); i++) {
		n = pread(t->output.file, chunk, sizeof chunk, t->output.done);
		if (n == -1)
			output_fail(&w->out, errno);
		if (n <= 0)
			break;
		lines_add(&t->output.lines, chunk, (size_t)n);
		output_io(&w->out, 0);
		t->output.done += n;
	}
	if (n == 0) {
		lines_finish(&t->output.lines);
		end_output(w, t);
	}
}

/* One after the other: whose output has begun goes on before all others. */
static struct task *
next_piece(const struct worker *w)
{
	struct task *t, *next = NULL;

	if (w->output != OUTPUT_PIECE)
		return NULL;
	SCHEDULE_FOREACH_IN(t, &w->schedule, TASK_WRITING) {
		if (t->output.cookie != 0)
			continue;
		if (t->output.begun)
			return t;
		if (next == NULL)
			next = t;
	}
	return next;
}

static void
add_pieces(struct worker *w)
{
	struct task *t;

	while (!output_full(&w->out) && (t = next_piece(w)) != NULL) {
		t->output.begun = true;
		add_piece(w, t);
		if (t->output.cookie == 0)
			break;
	}
}

static void
add_rest_of_lines(struct worker *w, struct task *t)
{
	if (t->output.cookie == 0 && pipe_drained(t->output.pipe))
		end_output(w, t);
}

static bool
is_written(const struct worker *w, const struct task *t)
{
	return t->output.cookie != 0 && w->out.settled >= t->output.cookie;
}

/* A terminal that has hung up polls alike, but raises no SIGPIPE. */
bool
results_has_no_reader(int fd)
{
	struct pollfd p = { .fd = fd, .events = POLLOUT };
	struct stat st;

	return poll(&p, 1, 0) == 1 && (p.revents & (POLLERR | POLLHUP)) != 0 && fstat(fd, &st) == 0 &&
	    (S_ISFIFO(st.st_mode) || S_ISSOCK(st.st_mode));
}

/* Returns "output" or "error" if the job has inherited that stream of the worker, and its reader has exited. */
static const char *
find_unread_stream(const struct worker *w, const struct task *t)
{
	if (!task_publishes_output(t) && results_has_no_reader(STDOUT_FILENO))
		return "output";
	if (t->errors == NULL && !w->resident && results_has_no_reader(STDERR_FILENO))
		return "error";
	return NULL;
}

/* For a job that has failed.  A shell reports its child's SIGPIPE as 141; other programs catch it and fail. */
static void
check_inherited_output(struct worker *w, struct task *t)
{
	const char *stream = find_unread_stream(w, t);

	if (stream != NULL && t->result.code == (t->result.kind == RESULT_SIGNALED ? SIGPIPE : 128 + SIGPIPE)) {
		if (!w->warned_output)
			tool_warn("cannot write standard %s: its reader has exited; requeuing the job and stopping",
			    stream);
		t->output.lost = w->warned_output = true;
		shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_IOERR);
	} else if (stream != NULL && !w->warned_no_reader) {
		tool_warn("warning: the reader of standard %s has exited, which may be why jobs fail", stream);
		w->warned_no_reader = true;
	}
}

void
results_check_deleted(struct worker *w)
{
	if (w->output_linked && !(w->output_linked = named_is_linked(STDOUT_FILENO)) && named_is_lost(STDOUT_FILENO))
		tool_warn("warning: the file of standard output was deleted, so the output of jobs is lost; rotate it "
		    "with copytruncate");
}

/* Closing an ended job's file makes room, which would hide that the outputs of running jobs are cut. */
static void
check_room(struct worker *w, struct task *ended)
{
	int error = output_file_probe(ended->output.file, OUTPUT_FILE_BLOCK);
	struct task *t;

	if (error == 0)
		return;
	if (ended->output.write_error == 0)
		ended->output.write_error = output_file_probe(ended->output.file, 1);
	if (error == EFBIG)	/* that limit is the file's own */
		return;
	SCHEDULE_FOREACH_IN(t, &w->schedule, TASK_RUNNING)
		if (t->output.file != -1 && output_file_may_be_cut(t->output.file))
			t->output.write_error = error;
}

/* A command may ignore its write errors, so its status 0 is believed only if its output file has had room. */
static bool
fail_if_cut(struct task *t)
{
	bool succeeded = t->result.code == 0 && t->result.reason == REASON_NONE;

	if (!succeeded || t->output.write_error == 0)
		return false;
	t->result.reason = REASON_OUTPUT_CUT;
	t->result.error = t->output.write_error;
	task_close_output_file(t);
	return true;
}

bool
results_ended(struct worker *w, struct task *t)
{
	if (w->output == OUTPUT_OURS && t->result.code != 0 && exit_map_action(t->result) != ACTION_ACK)
		check_inherited_output(w, t);
	if (t->errors != NULL) {
		(void)pipe_drained(t->errors);
		output_io(&w->err, 0);
	}
	if (t->output.file != -1)
		check_room(w, t);
	if (fail_if_cut(t) || task_publishes_output(t) || w->output == OUTPUT_OURS)
		return true;
	if (w->output == OUTPUT_LINES)
		add_rest_of_lines(w, t);
	if (w->output == OUTPUT_LINES && t->output.cookie == 0)
		return false;	/* what was not read yet has no size */
	return task_output_size(t) == 0 && !t->output.lost;
}

bool
results_lost(const struct worker *w, const struct task *t)
{
	if (t->output.lost)
		return true;
	if (!w->writes || task_publishes_output(t))
		return false;
	return w->out.error != 0 && task_output_size(t) > 0 && !is_written(w, t);
}

/* Commands that write more get SIGPIPE, as if they had ours. */
static void
close_streams(struct worker *w)
{
	struct task *t;

	SCHEDULE_FOREACH(t, &w->schedule)
		if (t->output.pipe != NULL && t->output.pipe->fd != -1 && !is_written(w, t)) {
			t->output.lost = true;
			pipe_close(t->output.pipe);
		}
}

static void
check_error(struct worker *w)
{
	int error = w->out.error;

	if (error == 0 || w->warned_output || w->shutdown.stage >= STAGE_RELEASING)
		return;
	w->warned_output = true;
	if (error == EPIPE && !reader_report_loss(&w->out.reader) && reader_pending(&w->out.reader))
		tool_warn("the reader left output unread; its messages go back to their queue");
	if (error == EPIPE && loop_sigpipe_was_default())
		shutdown_request(&w->shutdown, SHUTDOWN_BROKEN_PIPE, 0);
	else
		tool_warn("cannot write standard output: %s", strerror(error));
	close_streams(w);
	shutdown_request(&w->shutdown, SHUTDOWN_ERROR, EX_IOERR);
}

bool
results_choked(const struct worker *w)
{
	return w->err.error == 0 && output_full(&w->err);
}

static bool
will_exit(const struct worker *w)
{
	const struct limit_options *o = &limit_options;

	return shutdown_requested(&w->shutdown) || w->counters.max_taken >= 0 || w->counters.max_started > 0 ||
	    w->finish.mode != FINISH_NEVER || o->timeout >= 0 || o->idle_timeout >= 0;
}

void
results_settle(struct worker *w)
{
	struct task *t;

	if (!w->writes)
		return;
	if (w->output != OUTPUT_OURS)
		output_track_reader(&w->out, will_exit(w));
	if (w->output == OUTPUT_LINES)
		SCHEDULE_FOREACH_IN(t, &w->schedule, TASK_WRITING)
			add_rest_of_lines(w, t);
	add_pieces(w);
	output_io(&w->out, 0);
	check_error(w);
}

struct task *
results_written(const struct worker *w)
{
	struct task *t;

	if (w->writes)
		SCHEDULE_FOREACH_IN(t, &w->schedule, TASK_WRITING)
			if (is_written(w, t) || results_lost(w, t))
				return t;
	return NULL;
}

int64_t
results_poll(const struct worker *w, struct pollfd *p)
{
	bool finished = w->shutdown.stage >= STAGE_RELEASING && !output_pending(&w->out);

	p[0] = (struct pollfd){ .fd = w->writes && !finished && w->out.error == 0 ? w->out.fd : -1 };
	p[1] = (struct pollfd){ .fd = w->err.error == 0 ? w->err.fd : -1 };
	if (p[0].fd != -1)
		p[0].events = next_piece(w) != NULL ? POLLOUT : output_events(&w->out);
	if (p[1].fd != -1)
		p[1].events = output_events(&w->err);
	return p[0].fd != -1 ? output_deadline(&w->out) : -1;
}

void
results_io(struct worker *w, const struct pollfd *p)
{
	if (w->writes)
		output_io(&w->out, p[0].revents);
	output_io(&w->err, p[1].revents);
}

bool
results_pending(const struct worker *w)
{
	return w->err.error == 0 && (output_pending(&w->err) || pipes_pending(&w->pipes));
}

void
results_chat(struct worker *w, const char *line)
{
	if (!w->chats)
		return;
	output_add(&w->out, line, strlen(line));
	output_end(&w->out, 0);
}
