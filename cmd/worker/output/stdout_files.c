/* SPDX-License-Identifier: MIT */
/* See stdout_files.h. */
#include <sys/param.h>

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "loop/loop.h"
#include "process/job.h"
#include "worker/output/stdout_files.h"
#include "worker/output/temp_file.h"
#include "worker/output/writers.h"

enum { MAX_BYTES_PER_MS = 4 << 20 };	/* the fastest that a command is assumed to write its output */

struct stdout_file {
	TAILQ_ENTRY(stdout_file) link;
	struct stdout_files *files;	/* which lists it as incomplete; NULL: it is complete, or closed */
	void		*owner;
	enum stdout_use	 use;
	struct temp_file temp;		/* its descriptor is -1 once it is closed */
	int		 watch;		/* of reopening.h */
	int64_t		 closed_size;
	bool		 limited;	/* its command is to be killed if the file exceeds max_size */
	int		 write_error;	/* why the file could take no more at some time, as an errno value; or 0 */
	enum { WAIT_NONE, WAIT_RUNNING, WAIT_GIVEN_UP } wait;
	struct writers	 writers;	/* unless WAIT_NONE */
	pid_t		 group;		/* stands in for the writers if they cannot be seen; or 0 */
};

void
stdout_files_init(struct stdout_files *files, int64_t max_size)
{
	TAILQ_INIT(&files->incomplete);
	files->max_size = max_size;
	files->size_check_at = -1;
	reopening_init(&files->reopening);
}

void
stdout_files_close(struct stdout_files *files)
{
	reopening_close(&files->reopening);
}

static int64_t
time_to_limit_ms(int64_t room)
{
	return 1 + room / MAX_BYTES_PER_MS;
}

struct stdout_file *
stdout_files_add(struct stdout_files *files, enum stdout_use use, void *owner, int *writer)
{
	struct stdout_file *f = calloc(1, sizeof *f);
	int64_t max_size = files->max_size;

	if (f == NULL || !temp_file_open(&f->temp, writer)) {
		free(f);
		return NULL;
	}
	/* A zombie stays in its process group, and a container's first process may never reap it. */
	if (use == STDOUT_FOR_FORWARD && !stdout_files_shows_writers(f))
		job_adopt_orphans();
	f->files = files;
	f->owner = owner;
	f->use = use;
	f->watch = reopening_watch(&files->reopening, &f->temp);
	f->limited = use != STDOUT_FOR_COLLECT;
	TAILQ_INSERT_TAIL(&files->incomplete, f, link);
	if (f->limited)
		files->size_check_at = loop_earlier(files->size_check_at, rmq_now() + time_to_limit_ms(max_size));
	return f;
}

void *
stdout_files_next_oversized(struct stdout_files *files, int64_t now)
{
	int64_t next_at = -1;
	struct stdout_file *f;

	if (files->size_check_at == -1 || now < files->size_check_at)
		return NULL;
	TAILQ_FOREACH(f, &files->incomplete, link) {
		int64_t size = f->limited ? stdout_files_size(f) : -1;

		if (size > files->max_size) {
			f->limited = false;
			return f->owner;
		}
		if (size != -1)
			next_at = loop_earlier(next_at, now + time_to_limit_ms(files->max_size - size));
	}
	files->size_check_at = next_at;
	return NULL;
}

static bool
has_writer(const struct stdout_file *f)
{
	return f->group != 0 ? job_group_exists(f->group) : temp_file_has_writer(&f->temp);
}

/* The size is read first, so that it has as little as possible of what a writer adds after the exit. */
bool
stdout_files_await_writers(struct stdout_file *f, bool succeeded, pid_t group, int64_t now)
{
	bool forwards = f->use == STDOUT_FOR_FORWARD;
	int64_t size = stdout_files_size(f);

	if (forwards && size == 0 && !stdout_files_shows_writers(f) && !f->files->groups_outlast)
		f->group = group;
	if ((forwards && !succeeded) || size == -1 || !has_writer(f))
		return false;
	f->limited = false;
	f->wait = WAIT_RUNNING;
	writers_begin(&f->writers, forwards && f->group == 0, size, now);
	return true;
}

void *
stdout_files_next_ready(struct stdout_files *files, int64_t now)
{
	struct stdout_file *f;

	TAILQ_FOREACH(f, &files->incomplete, link) {
		if (f->wait != WAIT_RUNNING || now < f->writers.check_at)
			continue;
		if (!has_writer(f))
			f->wait = WAIT_NONE;
		else if (!writers_keep_waiting(&f->writers, stdout_files_size(f), now))
			f->wait = WAIT_GIVEN_UP;
		if (f->wait == WAIT_GIVEN_UP && f->group != 0)
			files->groups_outlast = true;
		if (f->wait != WAIT_RUNNING)
			return f->owner;
	}
	return NULL;
}

void
stdout_files_stop(struct stdout_files *files, int64_t grace_left_ms, int64_t now)
{
	struct stdout_file *f;

	TAILQ_FOREACH(f, &files->incomplete, link)
		if (f->wait == WAIT_RUNNING)
			writers_stop(&f->writers, grace_left_ms, now);
}

int64_t
stdout_files_deadline(const struct stdout_files *files)
{
	int64_t when = files->size_check_at;
	const struct stdout_file *f;

	TAILQ_FOREACH(f, &files->incomplete, link)
		if (f->wait == WAIT_RUNNING)
			when = loop_earlier(when, f->writers.check_at);
	return when;
}

bool
stdout_files_shows_writers(const struct stdout_file *f)
{
	return f->temp.takes_leases;
}

bool
stdout_files_gave_up(const struct stdout_file *f)
{
	return f->wait == WAIT_GIVEN_UP;
}

int64_t
stdout_files_dropped(const struct stdout_file *f)
{
	return stdout_files_gave_up(f) ? MAX(f->writers.size - f->writers.size_at_exit, 0) : 0;
}

static void
unlist(struct stdout_file *f)
{
	if (f->files != NULL)
		TAILQ_REMOVE(&f->files->incomplete, f, link);
	f->files = NULL;
}

/* Closing a complete file makes room, which would hide that the outputs of other jobs are cut. */
static void
check_room(struct stdout_file *complete)
{
	struct temp_file_probe probe = temp_file_probe(&complete->temp);
	struct stdout_file *other;

	if (complete->write_error == 0)
		complete->write_error = probe.content_error;
	if (probe.block_error == 0 || probe.block_error == EFBIG)	/* that limit is the file's own */
		return;
	TAILQ_FOREACH(other, &complete->files->incomplete, link)
		if (other != complete && temp_file_may_be_cut(&other->temp, &probe))
			other->write_error = probe.block_error;
}

int
stdout_files_complete(struct stdout_file *f)
{
	reopening_check(&f->files->reopening, f->watch);
	if (!temp_file_is_untouched(&f->temp))
		check_room(f);
	unlist(f);
	return f->write_error;
}

int64_t
stdout_files_size(const struct stdout_file *f)
{
	int64_t size;

	if (!stdout_files_is_open(f))
		return f->closed_size;
	size = temp_file_size(&f->temp);
	return stdout_files_gave_up(f) ? MIN(size, f->writers.size_at_exit) : size;
}

ssize_t
stdout_files_read(const struct stdout_file *f, void *data, size_t size, int64_t offset)
{
	if (stdout_files_gave_up(f))
		size = (size_t)MIN((int64_t)size, f->writers.size_at_exit - offset);
	return pread(f->temp.fd, data, size, (off_t)offset);
}

bool
stdout_files_is_open(const struct stdout_file *f)
{
	return f->temp.fd != -1;
}

void
stdout_files_close_file(struct stdout_file *f)
{
	if (!stdout_files_is_open(f))
		return;
	unlist(f);
	f->closed_size = stdout_files_size(f);
	close(f->temp.fd);
	f->temp.fd = -1;
}

void
stdout_files_remove(struct stdout_file *f)
{
	if (f != NULL)
		stdout_files_close_file(f);
	free(f);
}
