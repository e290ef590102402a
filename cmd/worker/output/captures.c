/* SPDX-License-Identifier: MIT */
/* See captures.h. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "loop/loop.h"
#include "worker/output/captures.h"
#include "worker/output/job_output.h"
#include "worker/output/output_file.h"

enum { MAX_BYTES_PER_MS = 4 << 20 };	/* the fastest that a command is assumed to write its output */

struct captured {
	TAILQ_ENTRY(captured) link;
	struct captures	*captures;	/* which lists it as incomplete; NULL: it is complete, or closed */
	void		*owner;
	int		 file;		/* -1: closed */
	int64_t		 closed_size;
	bool		 limited;	/* its command is to be killed if the file exceeds JOB_OUTPUT_MAX */
	int		 write_error;	/* why the file could take no more at some time, as an errno value; or 0 */
};

void
captures_init(struct captures *captures)
{
	TAILQ_INIT(&captures->incomplete);
	captures->size_check_at = -1;
}

static int64_t
time_to_limit_ms(int64_t size)
{
	return 1 + (JOB_OUTPUT_MAX - size) / MAX_BYTES_PER_MS;
}

struct captured *
captures_add(struct captures *captures, enum capture_use use, void *owner, int *writer)
{
	struct captured *c = calloc(1, sizeof *c);

	if (c == NULL || (c->file = output_file_open(writer)) == -1) {
		free(c);
		return NULL;
	}
	c->captures = captures;
	c->owner = owner;
	c->limited = use != CAPTURE_COLLECT;
	TAILQ_INSERT_TAIL(&captures->incomplete, c, link);
	if (c->limited)
		captures->size_check_at = loop_earlier(captures->size_check_at, rmq_now() + time_to_limit_ms(0));
	return c;
}

void *
captures_next_oversized(struct captures *captures, int64_t now)
{
	int64_t next_at = -1;
	struct captured *c;

	if (captures->size_check_at == -1 || now < captures->size_check_at)
		return NULL;
	TAILQ_FOREACH(c, &captures->incomplete, link) {
		int64_t size = c->limited ? captured_size(c) : -1;

		if (size > JOB_OUTPUT_MAX) {
			c->limited = false;
			return c->owner;
		}
		if (size != -1)
			next_at = loop_earlier(next_at, now + time_to_limit_ms(size));
	}
	captures->size_check_at = next_at;
	return NULL;
}

int64_t
captures_deadline(const struct captures *captures)
{
	return captures->size_check_at;
}

static void
unlist(struct captured *c)
{
	if (c->captures != NULL)
		TAILQ_REMOVE(&c->captures->incomplete, c, link);
	c->captures = NULL;
}

/* Closing a complete file makes room, which would hide that the outputs of other jobs are cut. */
static void
check_room(struct captured *complete)
{
	int error = output_file_probe(complete->file, OUTPUT_FILE_BLOCK);
	struct captured *other;

	if (error == 0)
		return;
	if (complete->write_error == 0)
		complete->write_error = output_file_probe(complete->file, 1);
	if (error == EFBIG)	/* that limit is the file's own */
		return;
	TAILQ_FOREACH(other, &complete->captures->incomplete, link)
		if (other != complete && output_file_may_be_cut(other->file))
			other->write_error = error;
}

int
captured_complete(struct captured *c)
{
	check_room(c);
	unlist(c);
	return c->write_error;
}

int64_t
captured_size(const struct captured *c)
{
	return captured_is_open(c) ? output_file_size(c->file) : c->closed_size;
}

ssize_t
captured_read(const struct captured *c, void *data, size_t size, int64_t offset)
{
	return pread(c->file, data, size, (off_t)offset);
}

bool
captured_is_open(const struct captured *c)
{
	return c->file != -1;
}

void
captured_close(struct captured *c)
{
	if (!captured_is_open(c))
		return;
	unlist(c);
	c->closed_size = captured_size(c);
	close(c->file);
	c->file = -1;
}

void
captured_free(struct captured *c)
{
	if (c != NULL)
		captured_close(c);
	free(c);
}
