/* SPDX-License-Identifier: MIT */
/* See input.h. */

#include <sys/param.h>
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "input/input.h"
#include "tool/compression.h"
#include "tool/encoding.h"

enum { MAX_MALFORMED_TEXT = 64 * 1024 };	/* bytes awaited after the first impossible one */

/* A directory opens well and only then cannot be read. */
static bool
is_directory(int fd)
{
	struct stat st;

	return fstat(fd, &st) == 0 && S_ISDIR(st.st_mode);
}

bool
input_open(struct input *in, const char *file)
{
	if (file == NULL || strcmp(file, "-") == 0) {
		in->fd = STDIN_FILENO;
		in->name = "standard input";
		return true;
	}
	in->name = file;
	in->fd = open(file, O_RDONLY | O_CLOEXEC | O_NOCTTY);
	if (in->fd == -1)
		return false;
	if (!is_directory(in->fd))
		return true;
	input_close(in);
	errno = EISDIR;
	return false;
}

/* A record that lies there whole. */
struct found {
	size_t len, delimiter;
};

static enum input_status
found(const struct input *in, size_t len, size_t delimiter, struct found *f)
{
	*f = (struct found){ len, delimiter };
	return len > in->max_message ? INPUT_TOO_LONG : INPUT_RECORD;
}

static struct rmq_bytes
bytes_of(const struct input *in, const struct found *f)
{
	return (struct rmq_bytes){ f->len, f->len > 0 ? in->buffer.data + in->taken : "" };
}

static struct splitter_text
unread(const struct input *in)
{
	size_t len = in->buffer.len - in->taken;

	return (struct splitter_text){ len > 0 ? in->buffer.data + in->taken : "", len, in->at_end, in->skips_nuls };
}

bool
input_uses_splitter(const struct input *in)
{
	return in->json && in->delimiter == '\n';
}

static void
consume(struct input *in, size_t len)
{
	in->end += len;
	in->taken += len;
	in->searched = in->taken;
}

static void
consume_lines(struct input *in, size_t len)
{
	const char *p = unread(in).data, *end = p + len;

	for (; p < end && (p = memchr(p, '\n', (size_t)(end - p))) != NULL; p++)
		in->lines++;
	consume(in, len);
}

/* Consumes bytes between two records.  NULs count as padding for as long as nothing else is known to follow them. */
static void
skip_between(struct input *in, size_t len)
{
	struct splitter_text text = unread(in);
	bool may_be_padding = len == text.len && !text.final;
	size_t nuls = 0;

	while (may_be_padding && nuls < len && text.data[len - 1 - nuls] == '\0')
		nuls++;
	if (!may_be_padding || nuls < len)
		in->padding = 0;
	in->padding += nuls;
	consume_lines(in, len);
}

static void
hand_out(struct input *in, size_t len, size_t delimiter)
{
	in->records++;
	in->start = in->end;
	in->consecutive = in->record_line == in->lines ? in->consecutive + 1 : 0;
	in->record_line = in->lines + 1;
	if (input_uses_splitter(in)) {
		consume_lines(in, len + delimiter);
		splitter_consumed(&in->splitter);
	} else if (in->firstline != NULL) {
		consume(in, len + delimiter);
		in->lines += MAX(in->multiline.lines, 1);	/* a skipped line may not have been counted */
		in->split = in->multiline.split;
		in->multiline = (struct multiline){ 0 };
	} else {
		consume(in, len + delimiter);
		in->lines++;
	}
}

/* What is left when there are no more bytes: the last record, or the whole. */
static enum input_status
find_rest(const struct input *in, struct found *f)
{
	size_t left = in->buffer.len - in->taken;

	if (left == 0 && !in->whole)
		return INPUT_END;
	return found(in, left, 0, f);
}

/* Returns the last byte of the next delimiter, or NULL. */
static const char *
search(const struct input *in)
{
	const char *data = in->buffer.data, *end;

	for (size_t i = in->searched; i < in->buffer.len; i = (size_t)(end - data) + 1) {
		end = memchr(data + i, in->delimiter, in->buffer.len - i);
		if (end == NULL || !in->crlf || (end > data + in->taken && end[-1] == '\r'))
			return end;
	}
	return NULL;
}

/* The bytes of an incomplete record, without a CR that may be the first half of its delimiter. */
static size_t
partial_length(const struct input *in)
{
	struct splitter_text text = unread(in);

	return text.len - (in->crlf && !text.final && text.len > 0 && text.data[text.len - 1] == '\r' ? 1 : 0);
}

static enum input_status
incomplete(const struct input *in)
{
	if (partial_length(in) > in->max_message)
		return INPUT_TOO_LONG;
	return in->error != 0 ? INPUT_FAILED : INPUT_MORE;
}

static enum input_status
malformed(struct input *in, size_t at)
{
	if (in->splitter.too_deep)
		snprintf(in->problem, sizeof in->problem, "not a JSON envelope: nested too deeply at offset %ju",
		    (uintmax_t)(in->end + at));
	else
		snprintf(in->problem, sizeof in->problem, "not a JSON envelope: unexpected byte 0x%02x at offset %ju",
		    (unsigned char)unread(in).data[at], (uintmax_t)(in->end + at));
	return INPUT_MALFORMED;
}

static enum input_status
invalid(struct input *in, const char *problem)
{
	strlcpy(in->problem, problem, sizeof in->problem);
	return INPUT_INVALID;
}

static enum input_status
find_delimited(struct input *in, struct found *f)
{
	const char *end = in->whole ? NULL : search(in), *nul;
	size_t delimiter = in->crlf ? 2 : 1, fresh = in->buffer.len - in->searched;

	if (end != NULL)
		return found(in, (size_t)(end + 1 - in->buffer.data) - delimiter - in->taken, delimiter, f);
	if (in->json && fresh > 0 && (nul = memchr(in->buffer.data + in->searched, '\0', fresh)) != NULL)
		return malformed(in, (size_t)(nul - unread(in).data));
	in->searched = in->buffer.len;
	return in->at_end ? find_rest(in, f) : incomplete(in);
}

/* A short malformed line of text is awaited and handed out: the parser has a better message for it. */
static enum input_status
find_json(struct input *in, struct found *f)
{
	struct splitter *s = &in->splitter;
	struct splitter_text text;

	if (s->state == SPLITTER_BETWEEN)
		skip_between(in, splitter_find_start(s, unread(in)));
	text = unread(in);
	if (s->state == SPLITTER_BETWEEN && text.final)
		return s->in_array ? invalid(in, "it ends in the middle of a JSON array") : INPUT_END;
	if (s->state != SPLITTER_BETWEEN && splitter_find_end(s, text))
		return found(in, s->scanned - s->trailer, s->trailer, f);
	if (s->state == SPLITTER_MALFORMED &&
	    (text.data[s->unexpected] == '\0' || text.len - s->unexpected > MAX_MALFORMED_TEXT))
		return malformed(in, s->unexpected);
	return incomplete(in);
}

static enum input_status
find_multiline(struct input *in, struct found *f)
{
	struct multiline *m = &in->multiline;
	struct splitter_text text = unread(in);

	if (multiline_find_end(m, in->firstline, MIN(in->max_message, MULTILINE_MAX), text)) {
		size_t delimiter = text.data[m->len - 1] == '\n';

		return found(in, m->len - delimiter, delimiter, f);
	}
	if (m->lines > 0)
		return in->error != 0 ? INPUT_FAILED : INPUT_MORE;
	return in->at_end ? INPUT_END : incomplete(in);
}

/* Skips the NULs that begin a line, and the line if it has nothing else.  Returns false if the next byte is unknown. */
static bool
skip_nuls(struct input *in)
{
	for (;;) {
		struct splitter_text text = unread(in);
		size_t n = 0;

		while (n < text.len && text.data[n] == '\0')
			n++;
		if (n == 0 && in->padding == 0)
			return true;
		if (n == text.len) {
			skip_between(in, n);
			return text.final;
		}
		skip_between(in, text.data[n] == '\n' ? n + 1 : n);
	}
}

/* Returns what is wrong with an input that begins with the buffered bytes, or NULL.  It never asks for more bytes. */
static const char *
problem_at_start(const struct input *in)
{
	const char *problem = in->refuses_compressed ? compression_problem(in->buffer.data, in->buffer.len) : NULL;

	if (problem != NULL || !in->text)
		return problem;
	return encoding_problem(in->buffer.data, in->buffer.len);
}

static enum input_status
find(struct input *in, struct found *f)
{
	if (in->whole && in->records > 0)
		return INPUT_END;
	if (in->end == 0) {
		const char *problem = problem_at_start(in);
		size_t bom = in->json || in->crlf ? encoding_bom_length(in->buffer.data, in->buffer.len) : 0;

		if (problem != NULL)
			return invalid(in, problem);
		if (bom > 0)
			consume(in, bom);
	}
	if (in->skips_nuls && !input_uses_splitter(in) && !skip_nuls(in))
		return incomplete(in);
	if (in->firstline != NULL)
		return find_multiline(in, f);
	return input_uses_splitter(in) ? find_json(in, f) : find_delimited(in, f);
}

enum input_status
input_next(struct input *in, struct rmq_bytes *record)
{
	struct found f;
	enum input_status status = find(in, &f);

	if (status == INPUT_RECORD) {
		*record = bytes_of(in, &f);
		hand_out(in, f.len, f.delimiter);
	}
	return status;
}

enum input_status
input_peek(struct input *in, struct rmq_bytes *record)
{
	struct found f;
	enum input_status status = find(in, &f);

	if (status == INPUT_RECORD && record != NULL)
		*record = bytes_of(in, &f);
	return status;
}

bool
input_holds_lines(const struct input *in)
{
	return in->multiline.lines > 0;
}

bool
input_flush(struct input *in)
{
	return in->multiline.ended = input_holds_lines(in);
}

enum input_status
input_next_buffered(struct input *in, struct rmq_bytes *record)
{
	enum input_status status = input_next(in, record);

	return (status == INPUT_MORE || status == INPUT_FAILED) && input_flush(in) ? input_next(in, record) : status;
}

uint64_t
input_drop_partial(struct input *in)
{
	if (input_flush(in))
		in->buffer.len = in->taken + in->multiline.len;
	else
		input_restart(in, input_position(in));
	return in->end + in->multiline.len;
}

struct input_position
input_position(const struct input *in)
{
	return (struct input_position){ in->end - in->padding, in->lines, in->splitter.in_array };
}

uint64_t
input_line(const struct input *in, uint64_t number)
{
	if (number > in->records)
		return in->lines + 1;
	return in->records - number <= in->consecutive ? in->record_line - (in->records - number) : 0;
}

struct rmq_bytes
input_delimiter(const struct input *in)
{
	return in->crlf ? rmq_bytes("\r\n") : (struct rmq_bytes){ in->whole ? 0 : 1, &in->delimiter };
}

void
input_restart(struct input *in, struct input_position position)
{
	in->buffer.len = in->taken = in->searched = 0;
	in->at_end = false;
	in->start = in->end = position.offset;
	in->lines = position.lines;
	in->record_line = in->consecutive = in->padding = 0;
	in->splitter = (struct splitter){ .in_array = position.in_array };
	in->multiline = (struct multiline){ 0 };
}

void
input_start_checksum(struct input *in, struct checksum before)
{
	in->sums = true;
	in->checksum = before;
}

struct checksum
input_checksum(const struct input *in)
{
	return in->checksum;
}

/* Both return true for the last piece, which they leave to hand_out(). */
static bool
skip_json(struct input *in, size_t *len)
{
	bool last = splitter_find_end(&in->splitter, unread(in));

	*len = in->splitter.scanned;
	if (!last) {
		consume_lines(in, *len);
		splitter_consumed(&in->splitter);
	}
	return last;
}

static bool
skip_delimited(struct input *in, size_t *len)
{
	const char *end = search(in);

	*len = end != NULL ? (size_t)(end + 1 - unread(in).data) : partial_length(in);
	if (end != NULL || in->at_end)
		return true;
	consume(in, *len);
	return false;
}

enum input_status
input_skip(struct input *in, struct rmq_bytes *piece)
{
	piece->data = unread(in).data;
	if (!(input_uses_splitter(in) ? skip_json(in, &piece->len) : skip_delimited(in, &piece->len)))
		return in->error != 0 ? INPUT_FAILED : INPUT_MORE;
	hand_out(in, piece->len, 0);
	return INPUT_RECORD;
}

struct rmq_bytes
input_buffered(const struct input *in)
{
	struct splitter_text text = unread(in);

	return (struct rmq_bytes){ text.len, text.data };
}

struct rmq_bytes
input_take(struct input *in, size_t keep)
{
	struct splitter_text text = unread(in);
	size_t len = text.len - MIN(keep, text.len);

	consume(in, len);
	return (struct rmq_bytes){ len, text.data };
}

/* Only the beginning of the record that is not yet whole has to move. */
static void
move_to_front(struct input *in)
{
	rmq_buffer_drop(&in->buffer, in->taken);
	in->searched -= in->taken;
	in->taken = 0;
}

char *
input_reserve(struct input *in)
{
	move_to_front(in);
	if (rmq_buffer_reserve(&in->buffer, INPUT_READ_SIZE))
		return in->buffer.data + in->buffer.len;
	in->error = ENOMEM;
	return NULL;
}

void
input_read_from(struct input *in, int fd, size_t size)
{
	char *space = input_reserve(in);
	ssize_t n;

	if (space == NULL)
		return;
	n = read(fd, space, size);
	if (n > 0 && in->sums && in->checksum.len <= CHECKSUM_MAX_LEN)
		checksum_add(&in->checksum, (struct rmq_bytes){ (size_t)n, space });
	if (n > 0)
		in->buffer.len += (size_t)n;
	else if (n == 0)
		in->at_end = true;
	else if (errno != EINTR && errno != EAGAIN)
		in->error = errno;
}

void
input_read(struct input *in)
{
	input_read_from(in, in->fd, INPUT_READ_SIZE);
}

void
input_await(struct input *in)
{
	struct pollfd fd = { .fd = in->fd, .events = POLLIN };

	(void)poll(&fd, 1, -1);
	input_read(in);
}

uint64_t
input_size(const struct input *in)
{
	struct stat st;

	if (fstat(in->fd, &st) == -1)
		return in->fd == -1 ? 0 : UINT64_MAX;
	return S_ISREG(st.st_mode) ? (uint64_t)st.st_size : 0;
}

void
input_close(struct input *in)
{
	rmq_buffer_free(&in->buffer);
	firstline_free(in->firstline);
	in->firstline = NULL;
	if (in->fd > STDIN_FILENO)
		close(in->fd);
	in->fd = -1;
}
