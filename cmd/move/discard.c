/* SPDX-License-Identifier: MIT */
/* The targets of --discard: one drops messages at once, the other first appends them to a file and syncs it. */

#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "move/plan.h"
#include "move/target.h"
#include "output/output.h"
#include "tool/disk.h"
#include "tool/plural.h"
#include "tool/save.h"
#include "tool/tool.h"
#include "tool/trust.h"

enum { GROUP = 100 };	/* records that are synced together */

struct archive {
	struct move_target target;
	struct output	 file;
};

static void
summarize(const struct move_plan *plan, const struct target_totals *n)
{
	tool_warn("discarded %" PRIu64 " message%s of queue '%s'%s", n->ledger.moved, plural(n->ledger.moved),
	    plan->source, n->ready_words);
}

static bool
drop_submit(struct move_target *t, const struct rmq_message *copy, const struct rmq_delivery *original,
    struct rmq_error *error)
{
	(void)t, (void)copy, (void)original, (void)error;
	return true;
}

static uint64_t
drop_settled_through(const struct move_target *t)
{
	(void)t;
	return UINT64_MAX;
}

static const struct target_ops drop_ops = {
	.always_summarizes = true,
	.submit = drop_submit,
	.settled_through = drop_settled_through,
	.summarize = summarize,
};

static bool
archive_submit(struct move_target *t, const struct rmq_message *copy, const struct rmq_delivery *original,
    struct rmq_error *error)
{
	struct output *file = &((struct archive *)t)->file;
	struct rmq_buffer line = { 0 };
	bool encoded = rmq_envelope_json(original, t->plan->source, copy->properties, &line) &&
	    rmq_buffer_add(&line, "\n", 1);

	if (encoded) {
		output_add(file, line.data, line.len);
		output_end(file, copy->cookie);
	}
	rmq_buffer_free(&line);
	return encoded || rmq_fail(error, RMQ_SYSTEM, 0, "out of memory");
}

static uint64_t
archive_settled_through(const struct move_target *t)
{
	return ((const struct archive *)t)->file.settled;
}

static int64_t
archive_prepare(const struct move_target *t, struct pollfd *fd)
{
	const struct output *file = &((const struct archive *)t)->file;

	(void)fd;
	return output_events(file) != 0 || (t->stopping && output_pending(file)) ? rmq_now() : output_deadline(file);
}

static void
archive_io(struct move_target *t, short revents)
{
	struct output *file = &((struct archive *)t)->file;

	if (t->stopping)
		output_finish(file);
	else
		output_io(file, revents);
	if (file->error != 0)
		t->state = TARGET_FAILED;
}

static int
archive_finish(struct move_target *t)
{
	struct output *file = &((struct archive *)t)->file;
	int fd = file->fd, error = file->error;

	if (error != 0)
		tool_warn("cannot write file '%s': %s", t->plan->file,
		    file->deleted ? "it was deleted" : strerror(error));
	output_close(file);
	tool_close(fd, t->plan->file);
	return error != 0 ? EX_IOERR : EX_OK;
}

static const struct target_ops archive_ops = {
	.effect = "written",
	.always_summarizes = true,
	.submit = archive_submit,
	.settled_through = archive_settled_through,
	.prepare = archive_prepare,
	.io = archive_io,
	.finish = archive_finish,
	.summarize = summarize,
};

/* No more come before some of them are acknowledged. */
static unsigned
group(const struct move_plan *plan)
{
	return plan->prefetch / 2 < GROUP ? (unsigned)(plan->prefetch / 2) + 1 : GROUP;
}

struct move_target *
discard_open(const struct move_plan *plan)
{
	const char *name = plan->file;
	enum save_ending ending;
	struct archive *a;
	struct stat st;
	int fd;

	if (name == NULL)
		return target_new(sizeof(struct move_target), &drop_ops, plan, "discarded");
	fd = trust_open(name, O_WRONLY | O_CREAT | O_APPEND, 0600);
	if (fd == -1 || fstat(fd, &st) == -1)
		tool_fail(EX_CANTCREAT, "cannot write file '%s': %s", name, strerror(errno));
	if (!S_ISREG(st.st_mode))
		tool_fail(EX_CANTCREAT, "cannot keep messages in '%s': it is not a regular file", name);
	if (disk_sync_name(name) == DISK_FAILED || (ending = save_check_ending(name, '\n')) == SAVE_UNKNOWN)
		tool_fail(EX_IOERR, "cannot write file '%s': %s", name, strerror(errno));
	a = target_new(sizeof *a, &archive_ops, plan, "discarded");
	output_open(&a->file, fd, true, group(plan));
	output_guard(&a->file);
	if (ending == SAVE_CUT)
		output_add(&a->file, "\n", 1);
	return &a->target;
}
