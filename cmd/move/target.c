/* SPDX-License-Identifier: MIT */
/* See target.h. */
#include <stdlib.h>

#include "move/target.h"
#include "tool/tool.h"

void *
target_new(size_t size, const struct target_ops *ops, const struct move_plan *plan, const char *verb)
{
	struct move_target *t = tool_allocated(calloc(1, size));

	*t = (struct move_target){ .ops = ops, .plan = plan, .verb = verb, .state = TARGET_OPEN };
	return t;
}

bool
target_has_room(const struct move_target *t)
{
	return t->ops->has_room == NULL || t->ops->has_room(t);
}

bool
target_next_failure(struct move_target *t, struct move_failure *failure)
{
	return t->ops->next_failure != NULL && t->ops->next_failure(t, failure);
}

void
target_stop_retrying(struct move_target *t)
{
	if (t->ops->stop_retrying != NULL)
		t->ops->stop_retrying(t);
}

int64_t
target_prepare(const struct move_target *t, struct pollfd *fd)
{
	*fd = (struct pollfd){ .fd = -1 };
	return t->ops->prepare != NULL && t->state != TARGET_FAILED ? t->ops->prepare(t, fd) : -1;
}

void
target_io(struct move_target *t, short revents)
{
	if (t->ops->io != NULL && t->state != TARGET_FAILED)
		t->ops->io(t, revents);
}

bool
target_has_output(const struct move_target *t)
{
	return t->ops->has_output != NULL && t->ops->has_output(t);
}

void
target_close(struct move_target *t)
{
	if (t->state == TARGET_FAILED)
		return;
	if (t->ops->close != NULL)
		t->ops->close(t);
	else
		t->state = TARGET_CLOSED;
}

int
target_finish(struct move_target *t)
{
	return t->ops->finish != NULL ? t->ops->finish(t) : EX_OK;
}

void
target_advise(const struct move_target *t)
{
	if (t->ops->advise != NULL)
		t->ops->advise(t);
}
