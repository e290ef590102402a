/* SPDX-License-Identifier: MIT */
/*
 * The lines of a job log, and their file.
 */
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/urls.h"
#include "tool/cmdline.h"
#include "tool/date.h"
#include "tool/escape.h"
#include "tool/save.h"
#include "tool/tool.h"
#include "worker/job/joblog.h"
#include "worker/job/values.h"

#define HEADER "Seq\tHost\tStarttime\tJobRuntime\tSend\tReceive\tExitval\tSignal\tCommand\n"

/* Masks the passwords of URLs in place.  The text may be NULL. */
static char *
masked(char *text)
{
	if (text != NULL)
		urls_hide_in_text(text);
	return text;
}

/* The words of the command with blanks between; false: no memory. */
static bool
join(char *const *argv, bool quoted, struct rmq_buffer *text)
{
	bool ok = true;

	for (; ok && *argv != NULL; argv++) {
		char *safe = masked(escape_for(false, *argv, strlen(*argv)));
		char *word = quoted && safe != NULL ? cmdline_quote(safe) : safe;

		ok = word != NULL && (text->len == 0 || rmq_buffer_add(text, " ", 1)) &&
		    rmq_buffer_add(text, word, strlen(word));
		if (word != safe)
			free(word);
		free(safe);
	}
	return ok && rmq_buffer_add(text, "", 1);
}

/* What its message is called, and of a batch all, with blanks between; NULL: no memory. */
static char *
called(const struct job_record *r)
{
	const char *name = r->message_id != NULL ? r->message_id : r->routing_key;
	char *names, *safe, *nul;

	if (r->batch.len == 0)
		return escape_for(false, name != NULL ? name : "", name != NULL ? strlen(name) : 0);
	if ((names = malloc(r->batch.len)) == NULL)
		return NULL;
	memcpy(names, r->batch.data, r->batch.len);
	while ((nul = memchr(names, '\0', r->batch.len - 1)) != NULL)
		*nul = ' ';
	safe = escape_for(false, names, r->batch.len - 1);
	free(names);
	return safe;
}

/* This format has no outcome, so exit status 0 after a timeout or without an answer must not read as a success. */
static int
exit_value(struct result result)
{
	return result.code == 0 && result.reason != REASON_NONE ? -1 : result.code;
}

/* The message follows as a comment.  A command with a body is quoted, as `parallel --retry-failed' runs it. */
static char *
parallel_line(const struct joblog *log, const struct job_record *r)
{
	bool killed = r->result.kind == RESULT_SIGNALED;
	char *safe = called(r), *line = NULL;
	struct rmq_buffer command = { 0 };

	if (safe != NULL && join(r->argument != NULL ? r->argument->argv : log->argv, r->argument != NULL, &command) &&
	    asprintf(&line, "%" PRIu64 "\t:\t%" PRId64 ".%03d\t%10.3f\t%" PRIu64 "\t%" PRId64 "\t%d\t%d\t%s # %s\n",
	    r->seq, r->started / 1000, (int)(r->started % 1000), (double)r->ms / 1000, r->sent,
	    r->received > 0 ? r->received : 0, killed ? 0 : exit_value(r->result), killed ? r->result.code : 0,
	    command.data, safe) == -1)
		line = NULL;
	rmq_buffer_free(&command);
	free(safe);
	return line;
}

/* RFC 3339. */
static json_t *
timestamp(int64_t ms)
{
	char text[DATE_TEXT];

	date_format_ms(ms, text);
	return json_string(text);
}

static json_t *
masked_value(const char *word)
{
	char *copy = masked(strdup(word));
	json_t *value = copy != NULL ? value_text(copy) : NULL;

	free(copy);
	return value;
}

static json_t *
words(char *const *argv)
{
	json_t *array = json_array();

	for (; *argv != NULL; argv++)
		if (json_array_append_new(array, masked_value(*argv)) == -1) {
			json_decref(array);
			return NULL;
		}
	return array;
}

/* False: no memory. */
static bool
add_batch(json_t *json, const struct rmq_buffer *names)
{
	json_t *array = json_array();
	bool ok = array != NULL;

	for (size_t i = 0; ok && i < names->len; i += strlen(names->data + i) + 1)
		ok = json_array_append_new(array, value_text(names->data + i)) == 0;
	if (ok)
		return json_object_set_new(json, "messages", array) == 0;
	json_decref(array);
	return false;
}

static char *
json_line(const struct joblog *log, const struct job_record *r)
{
	bool killed = r->result.kind == RESULT_SIGNALED;
	char *line = NULL, *whole = NULL;
	json_t *json;

	json = json_pack("{s:I, s:o, s:o, s:o, s:I, s:o, s:f, s:I, s:o, s:i, s:s, s:o, s:o*}",
	    "seq", (json_int_t)r->seq, "message_id", value_text(r->message_id),
	    "routing_key", value_text(r->routing_key), "queue", value_text(r->queue),
	    "attempt", (json_int_t)r->attempt, "started", timestamp(r->started),
	    "seconds", (double)r->ms / 1000, "sent", (json_int_t)r->sent,
	    "received", r->received >= 0 ? json_integer(r->received) : json_null(),
	    killed ? "signal" : "exit", r->result.code,
	    "outcome", r->outcome, "command", words(r->argument != NULL ? r->argument->argv : log->argv),
	    "argument", r->argument != NULL ? masked_value(r->argument->text) : NULL);
	if (json != NULL && (r->batch.len == 0 || add_batch(json, &r->batch)))
		line = json_dumps(json, JSON_COMPACT | JSON_REAL_PRECISION(15) |
		    (log->terminal ? JSON_ENSURE_ASCII : 0));
	json_decref(json);
	if (line != NULL && asprintf(&whole, "%s\n", line) == -1)
		whole = NULL;
	free(line);
	return whole;
}

/* After a line that was cut off, the next one begins a line all the same. */
static bool
append(struct joblog *log, const char *data, size_t len)
{
	ssize_t n;

	do
		n = write(log->file.fd, data, len);
	while (n == -1 && errno == EINTR);
	if (n == (ssize_t)len)
		return true;
	if (n > 0)
		log->torn = data[n - 1] != '\n';
	if (n >= 0)
		errno = ENOSPC;
	return false;
}

static bool
mend(struct joblog *log)
{
	if (log->torn)
		log->torn = !append(log, "\n", 1);
	return !log->torn;
}

/* -1: it has none.  Seeking keeps a truncated file that lacks O_APPEND, such as /dev/stdout, free of holes. */
static off_t
size_of(const struct joblog *log)
{
	struct stat st;

	return fstat(log->file.fd, &st) == 0 && S_ISREG(st.st_mode) ? lseek(log->file.fd, 0, SEEK_END) : -1;
}

static bool
add_header(struct joblog *log)
{
	log->torn = false;
	return log->json || append(log, HEADER, strlen(HEADER));
}

/* Somebody may have truncated the file. */
static bool
put(struct joblog *log, const char *line)
{
	if (size_of(log) == 0 && !add_header(log))
		return false;
	return mend(log) && append(log, line, strlen(line));
}

bool
joblog_open(struct joblog *log, const char *path, bool json, char *const *argv)
{
	int error;

	*log = (struct joblog){ .path = path, .json = json, .argv = argv };
	if (named_open(&log->file, path, O_NONBLOCK, 0666) && (size_of(log) > 0 || add_header(log))) {
		log->terminal = isatty(log->file.fd);
		/* A power cut can leave an unfinished line.  If it cannot be ended now, put() tries again. */
		log->torn = log->file.follows && save_check_ending(log->file.path, '\n') == SAVE_CUT;
		(void)mend(log);
		return true;
	}
	error = errno;
	joblog_close(log);
	errno = error;
	return false;
}

static void
count_line(struct joblog *log, bool written)
{
	if (!written && log->missing++ == 0)
		tool_warn("cannot write job log '%s': %s; continuing without it", log->path, strerror(errno));
	if (written && log->missing > 0) {
		tool_warn("job log '%s' is writable again; lines lost: %" PRIu64, log->path, log->missing);
		log->missing = 0;
	}
}

void
joblog_flush(struct joblog *log, bool may_wait)
{
	struct rmq_buffer *lines = &log->pending;
	bool detached;

	if (lines->len == 0)
		return;
	detached = named_has_moved(&log->file) && !named_reopen(&log->file, may_wait);
	if (log->file.retry_at != -1)
		return;
	if (detached && !log->detached)
		tool_warn("warning: cannot open job log '%s' again: %s; its lines go to the previous file", log->path,
		    named_strerror(errno));
	log->detached = detached;
	for (size_t i = 0; i < lines->len; i += strlen(lines->data + i) + 1)
		count_line(log, put(log, lines->data + i));
	lines->len = 0;
}

int64_t
joblog_deadline(const struct joblog *log)
{
	return log->pending.len > 0 ? log->file.retry_at : -1;
}

void
joblog_write(struct joblog *log, const struct job_record *record)
{
	char *line = log->json ? json_line(log, record) : parallel_line(log, record);

	errno = ENOMEM;
	if (line == NULL || !rmq_buffer_add(&log->pending, line, strlen(line) + 1))
		count_line(log, false);
	free(line);
	joblog_flush(log, true);
}

void
joblog_close(struct joblog *log)
{
	joblog_flush(log, false);
	rmq_buffer_free(&log->pending);
	if (log->file.fd != -1 && close(log->file.fd) == -1)
		count_line(log, false);
	log->file.fd = -1;
}
