/* SPDX-License-Identifier: MIT */
/* See worker/schedule/keys.h. */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "worker/schedule/keys.h"

struct key_group {
	const char	*name;		/* points into the same allocation, after the struct */
	struct tasks	 tasks;
	size_t		 count;
};

static int
compare(const void *a, const void *b)
{
	return strcmp(((const struct key_group *)a)->name, ((const struct key_group *)b)->name);
}

static struct key_group *
find_or_add(void **tree, const char *name)
{
	struct key_group **found = tfind(&(struct key_group){ .name = name }, tree, compare), *group;
	size_t size = strlen(name) + 1;

	if (found != NULL)
		return *found;
	if ((group = malloc(sizeof *group + size)) == NULL)
		return NULL;
	group->name = memcpy(group + 1, name, size);
	group->count = 0;
	TAILQ_INIT(&group->tasks);
	if (tsearch(group, tree, compare) != NULL)
		return group;
	free(group);
	return NULL;
}

bool
keys_add(struct keys *keys, struct task *t, enum task_key kind, const char *name)
{
	struct key_group *group;

	if (name == NULL)
		return true;
	if ((group = find_or_add(&keys->trees[kind], name)) == NULL)
		return false;
	t->place.groups[kind] = group;
	group->count++;
	TAILQ_INSERT_TAIL(&group->tasks, t, place.same_key[kind]);
	return true;
}

struct task *
keys_remove(struct keys *keys, struct task *t, enum task_key kind)
{
	struct key_group *group = t->place.groups[kind];
	bool was_oldest;

	if (group == NULL)
		return NULL;
	was_oldest = TAILQ_FIRST(&group->tasks) == t;
	TAILQ_REMOVE(&group->tasks, t, place.same_key[kind]);
	if (--group->count > 0)
		return was_oldest ? TAILQ_FIRST(&group->tasks) : NULL;
	tdelete(group, &keys->trees[kind], compare);
	free(group);
	return NULL;
}

bool
keys_block(const struct task *t)
{
	for (enum task_key kind = 0; kind < TASK_KEYS; kind++)
		if (t->place.groups[kind] != NULL && TAILQ_FIRST(&t->place.groups[kind]->tasks) != t)
			return true;
	return false;
}

size_t
keys_followers(const struct task *t)
{
	const struct key_group *group = t->place.groups[TASK_KEY_ORDER];

	return group != NULL && TAILQ_FIRST(&group->tasks) == t ? group->count - 1 : 0;
}
