/* SPDX-License-Identifier: MIT */
/* See reopening.h. */
#include <unistd.h>

#include "tool/tool.h"
#include "worker/output/reopening.h"

#ifdef __linux__
#include <sys/inotify.h>

int
reopening_watch(struct reopening *r, const struct temp_file *file)
{
	char path[TEMP_FILE_PATH];

	if (r->wanted && r->fd == -1)
		r->fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (r->fd == -1)
		return -1;
	temp_file_path(file->fd, path);
	return inotify_add_watch(r->fd, path, IN_OPEN);
}

/* The events of a watched file have no name, so they all have the same size. */
static bool
was_opened(int fd)
{
	struct inotify_event event;

	while (read(fd, &event, sizeof event) == sizeof event)
		if ((event.mask & IN_OPEN) != 0)
			return true;
	return false;
}

void
reopening_check(struct reopening *r, int watch)
{
	if (r->fd == -1 || watch == -1)
		return;
	inotify_rm_watch(r->fd, watch);
	if (!was_opened(r->fd))
		return;
	tool_warn("a job has opened its captured output again, as /dev/stdout, where '>' erases what it has written "
	    "before; if it does that, run it as bash -o pipefail -c './job | cat'");
	reopening_close(r);
}
#else
int
reopening_watch(struct reopening *r, const struct temp_file *file)
{
	(void)r;
	(void)file;
	return -1;
}

void
reopening_check(struct reopening *r, int watch)
{
	(void)r;
	(void)watch;
}
#endif

void
reopening_init(struct reopening *r)
{
	*r = (struct reopening){ .fd = -1, .wanted = tool_has_terminal() };
}

void
reopening_close(struct reopening *r)
{
	if (r->fd != -1)
		close(r->fd);
	*r = (struct reopening){ .fd = -1 };
}
