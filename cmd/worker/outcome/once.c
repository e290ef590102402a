/* SPDX-License-Identifier: MIT */
/* See worker/outcome/once.h. */
#include <sys/file.h>
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tool/disk.h"
#include "tool/encoding.h"
#include "tool/named.h"
#include "tool/save.h"
#include "tool/tool.h"
#include "tool/trust.h"
#include "worker/outcome/once.h"

enum { SPELT = sizeof "\\x00", MOST = 2 * ONCE_KEPT, CHUNK = 64 * 1024 };	/* bytes, lines, bytes */

static const char head[] = "# queues and message-ids of what worker --once has done\n";

static int
compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* What is no text, and the backslash that says so, as \xNN. */
static char *
spell(char *to, const char *bytes, size_t len)
{
	for (const char *c = bytes; c < bytes + len; c++)
		if ((unsigned char)*c < ' ' || *c == '\177' || *c == '\\')
			to += snprintf(to, SPELT, "\\x%02x", (unsigned char)*c);
		else
			*to++ = *c;
	return to;
}

char *
once_line(const char *queue, struct rmq_bytes id)
{
	size_t len = strlen(queue);
	char *line = malloc(4 * (len + id.len) + sizeof "\t"), *end;

	if (line == NULL)
		return NULL;
	end = spell(line, queue, len);
	*end++ = '\t';
	end = spell(end, id.data, id.len);
	*end = '\0';
	return line;
}

bool
once_has(const struct once *o, const char *line)
{
	return tfind(line, &o->tree, compare) != NULL;
}

static void
forget(struct once *o, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		tdelete(o->lines[i], &o->tree, compare);
		free(o->lines[i]);
	}
	o->count -= n;
	memmove(o->lines, o->lines + n, o->count * sizeof *o->lines);
}

static bool
remember(struct once *o, const char *line)
{
	char *copy;

	if (once_has(o, line))
		return true;
	if (o->count == MOST) {
		forget(o, MOST - ONCE_KEPT);
		o->stale = true;
	}
	if ((copy = strdup(line)) == NULL || tsearch(copy, &o->tree, compare) == NULL) {
		free(copy);
		return false;
	}
	o->lines[o->count++] = copy;
	return true;
}

bool
once_add(struct once *o, const char *line)
{
	if (once_has(o, line))
		return true;
	return rmq_buffer_add(&o->fresh, line, strlen(line)) && rmq_buffer_add(&o->fresh, "\n", 1) && remember(o, line);
}

/* Ours alone, and still what the path leads to: who had it before us may have replaced it. */
static bool
take(struct once *o)
{
	int error;

	if ((o->fd = trust_open(o->path, O_RDWR | O_APPEND | O_CREAT, 0600)) == -1)
		return false;
	if (disk_lock(o->fd, LOCK_EX) == DISK_DONE) {
		if (named_is_open(o->path, o->fd))
			return true;
		if (errno == ENOENT)
			errno = EWOULDBLOCK;
	}
	error = errno;
	close(o->fd);
	o->fd = -1;
	errno = error;
	return false;
}

/* A new file with what is remembered, in place of the old one. */
static bool
renew(struct once *o)
{
	struct rmq_buffer text = { 0 };
	bool good = rmq_buffer_add(&text, head, strlen(head));
	int fd = -1;

	for (size_t i = 0; good && i < o->count; i++)
		/* NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker): remember() counts only what it stored */
		good = rmq_buffer_add(&text, o->lines[i], strlen(o->lines[i])) && rmq_buffer_add(&text, "\n", 1);
	if (good && rmq_buffer_add(&text, "", 1))
		fd = save_locked(o->path, text.data, 0600);
	rmq_buffer_free(&text);
	if (fd == -1)
		return false;
	o->stale = o->moved = false;
	close(o->fd);
	o->fd = fd;
	return true;
}

/* Removes the bytes of a failed append: a truncated id could be that of another message. */
static bool
undo_append(struct once *o, size_t written)
{
	int error = errno;

	if (ftruncate(o->fd, lseek(o->fd, 0, SEEK_END) - (off_t)written) == 0)
		errno = error;
	return false;
}

static bool
append(struct once *o)
{
	size_t done = disk_write(o->fd, o->fresh.data, o->fresh.len);

	if (done < o->fresh.len)
		return undo_append(o, done);
	return disk_sync_data(o->fd) == DISK_DONE;
}

/* After an error nobody knows what the file has, so nothing is added to it. */
bool
once_sync(struct once *o)
{
	if (!o->moved && !named_is_open(o->path, o->fd) && !disk_is_failure(errno)) {
		o->moved = true;
		tool_warn("warning: the --once file '%s' was deleted or replaced, so the next worker will not know "
		    "which jobs this one has done", o->path);
	}
	if (o->error == 0 && !(o->stale ? renew(o) : append(o)))
		o->error = errno;
	o->fresh.len = 0;
	return o->error == 0;
}

static bool
read_all(int fd, struct rmq_buffer *text)
{
	ssize_t n;

	do {
		if (!rmq_buffer_reserve(text, CHUNK))
			return false;
		if ((n = read(fd, text->data + text->len, CHUNK)) > 0)
			text->len += (size_t)n;
	} while (n > 0 || (n == -1 && errno == EINTR));
	return n == 0 && rmq_buffer_add(text, "", 1);
}

/*
 * A last line without its end may be the start of a longer id, so it does not count: to repeat a job is safer than to
 * skip one.
 */
static bool
repair_end(struct once *o, char *text, char *start, size_t size)
{
	char *end = text + strlen(text), *line = end;

	while (line > start && line[-1] != '\n' && line[-1] != '\r')
		line--;
	if (line == text + size)
		return true;
	if (line == start || (*line == '#' && end == text + size))
		return write(o->fd, "\n", 1) == 1;
	tool_warn("warning: the last line of '%s' has no newline and may be incomplete, so it is removed: '%.80s'",
	    o->path, line);
	*line = '\0';
	return ftruncate(o->fd, line - text) == 0;
}

/* A CR in a name or id is written as \x0d, so a literal one is a line end. */
static bool
remember_lines(struct once *o, char *text)
{
	size_t malformed = 0;
	char *line;

	while ((line = strsep(&text, "\r\n")) != NULL) {
		if (strchr(line, '\t') == NULL)
			malformed += *line != '\0' && *line != '#';
		else if (!remember(o, line))
			return false;
	}
	if (malformed > 0)
		tool_warn("warning: '%s': ignoring %zu line%s without a tab between queue and id",
		    o->path, malformed, malformed == 1 ? "" : "s");
	return true;
}

/* Returns NULL, or why the file cannot be used. */
static const char *
load(struct once *o, char *text, size_t size)
{
	const char *problem = encoding_problem(text, size);
	char *start = text + encoding_bom_length(text, size);
	size_t head_len = strlen(head) - 1;

	if (problem != NULL)
		return problem;
	start += strspn(start, "\r\n");
	if (start == text + size)
		return renew(o) ? NULL : strerror(errno);
	if (strncmp(start, head, head_len) != 0)
		return "a --once file must be empty or begin with the line "
		    "'# queues and message-ids of what worker --once has done'";
	if (strcspn(start, "\r\n") != head_len)
		return "blanks or other text were added to the end of its first line";
	return repair_end(o, text, start, size) && remember_lines(o, start) ? NULL : strerror(errno);
}

static const char *
begin(struct once *o)
{
	struct rmq_buffer text = { 0 };
	const char *why;
	struct stat st;

	if ((o->lines = calloc(MOST, sizeof *o->lines)) == NULL || !take(o) || fstat(o->fd, &st) == -1)
		return errno == EWOULDBLOCK ? "another worker is using it" : strerror(errno);
	if (!S_ISREG(st.st_mode))
		return "--once needs a regular file";
	if (st.st_size == 0)
		return renew(o) ? NULL : strerror(errno);
	why = read_all(o->fd, &text) ? load(o, text.data, text.len - 1) : strerror(errno);
	rmq_buffer_free(&text);
	return why;
}

void
once_open(struct once *o, const char *path)
{
	const char *why;

	o->path = path;
	if (path != NULL && (why = begin(o)) != NULL)
		tool_fail(EX_CANTCREAT, "cannot use '%s': %s", path, why);
}

void
once_close(struct once *o)
{
	if (o->path == NULL)
		return;
	forget(o, o->count);
	free(o->lines);
	rmq_buffer_free(&o->fresh);
	tool_close(o->fd, o->path);
}
