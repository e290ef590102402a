/* SPDX-License-Identifier: MIT */
/* See flush.h. */
#include <sys/file.h>

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/connect.h"
#include "loop/loop.h"
#include "spool/flush.h"
#include "spool/spool.h"
#include "tool/disk.h"
#include "tool/plural.h"
#include "tool/tool.h"

enum { ABANDONED = 86400 };	/* s: nobody writes a file for so long */
enum { DEFAULT_LIMIT_MS = 30000 };

static int64_t limit;

const struct opt spool_options[] = {
	{ .help = "Time" },
	{ 'W', "timeout", "SECS", opt_seconds, &limit,
	    "end a flush if the broker confirms nothing for this time (default: 30)",
	    .min = 1, .max = INT64_MAX / 2, .common = true },
	{ 0 }
};

/* All that wait at this moment. */
static void
send_all(struct flush *f)
{
	size_t i;

	f->loaded = 0;
	shelf_list_in_order(&f->shelf, f->dir);
	f->items = tool_allocated(calloc(f->shelf.count + 1, sizeof *f->items));
	for (i = 0; i < f->shelf.count && !f->over && f->interrupt.signal == 0; i++)
		if (f->items[i].fate == WAITS && item_load(f, i))
			send_place(f, i);
	for (i = 0; i < f->shelf.count; i++) {
		free(f->items[i].place);
		free(f->items[i].why);
	}
	free(f->items);
	shelf_free(&f->shelf);
}

/* One flush at a time: the kernel forgets the lock with the process that has it. */
static bool
lock(const char *dir)
{
	char path[PATH_MAX];
	int fd = store_path(path, dir, STORE_NEW, "") ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
	enum disk_result result = fd != -1 ? disk_lock(fd, LOCK_EX) : DISK_FAILED;

	if (result != DISK_DONE && result != DISK_BUSY)
		tool_fail(EX_NOINPUT, "cannot open spool '%s': %s", dir, strerror(errno));
	return result == DISK_DONE;
}

/* What a sender was writing when it was killed. */
static void
remove_abandoned(const char *dir)
{
	char path[PATH_MAX];
	DIR *d = store_path(path, dir, STORE_NEW, "") ? opendir(path) : NULL;
	const struct dirent *file;

	while (d != NULL && (file = readdir(d)) != NULL)
		if (store_is_draft(file->d_name) && shelf_age(dir, STORE_NEW, file->d_name) > ABANDONED)
			(void)shelf_remove(dir, STORE_NEW, file->d_name);
	if (d != NULL)
		closedir(d);
}

static int
conclude(struct flush *f)
{
	shelf_sync(f->dir, STORE_NEW);
	if (f->nacked > 0)
		flush_fail(f, EX_TEMPFAIL, "the broker rejected %zu message%s, kept for the next flush: "
		    "a queue is full, or its node is down", f->nacked, plural(f->nacked));
	if (connect_verbose)
		tool_warn("delivered=%zu set-aside=%zu", f->delivered, f->aside);
	if (f->interrupt.signal != 0 && f->status != EX_TEMPFAIL && store_waits(f->dir))
		loop_die(f->interrupt.signal);
	return f->status == EX_OK && f->aside > 0 ? EX_FEWER : f->status;
}

/* What came meanwhile is sent too. */
int
spool_flush(const char *dir, const char *id)
{
	struct flush f = { .dir = dir, .limit = limit > 0 ? limit : DEFAULT_LIMIT_MS, .default_limit = limit == 0 };
	size_t before;

	(void)id;
	connect_read_context();
	if (!shelf_open(dir))
		return EX_OK;
	if (!lock(dir)) {
		if (connect_verbose)
			tool_warn("another process is already flushing spool '%s'", dir);
		return EX_OK;
	}
	remove_abandoned(dir);
	connect_keeps_trying = KEEP_TRYING_NEVER;
	f.config = connect_config("spool");
	f.config.confirm = f.config.own_exchanges = true;
	if (f.config.retry_limit == 0)
		f.config.retry_limit = f.limit;
	/* A full queue must leave time for the other messages. */
	f.config.nack_limit = f.config.retry_limit == RMQ_NO_RETRY ? RMQ_NO_RETRY : f.limit / 3;
	f.envelope = tool_allocated(rmq_envelope_new());
	loop_catch_end();
	do {
		before = f.delivered + f.aside;
		send_all(&f);
	} while (f.delivered + f.aside > before && f.left == 0 && !f.over && f.interrupt.signal == 0 &&
	    store_waits(dir));
	rmq_envelope_free(f.envelope);
	rmq_buffer_free(&f.text);
	return conclude(&f);
}
