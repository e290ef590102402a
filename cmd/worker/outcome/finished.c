/* SPDX-License-Identifier: MIT */
/* See worker/outcome/finished.h. */
#include <stdlib.h>
#include <string.h>

#include "worker/outcome/finished.h"

void
finished_add(struct finished *f, const struct task *t, bool succeeded)
{
	if (t->content == 0 || (f->memory == NULL && (f->memory = calloc(f->places, sizeof *f->memory)) == NULL))
		return;
	f->count += f->memory[f->next].content == 0;
	f->memory[f->next].content = t->content;
	f->memory[f->next].succeeded = succeeded;
	f->memory[f->next].queue = t->queue;
	memcpy(f->memory[f->next].id, t->label, sizeof t->label);
	f->next = (f->next + 1) % f->places;
}

bool
finished_take(struct finished *f, const struct task *t, bool *succeeded)
{
	if (f->count == 0 || t->content == 0)
		return false;
	for (size_t i = 0; i < f->places; i++)
		if (f->memory[i].content == t->content && f->memory[i].queue == t->queue &&
		    strcmp(f->memory[i].id, t->label) == 0) {
			*succeeded = f->memory[i].succeeded;
			f->memory[i].content = 0;
			f->count--;
			return true;
		}
	return false;
}
