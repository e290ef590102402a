/* SPDX-License-Identifier: MIT */
/* See hosts.h. */
#include <stdlib.h>
#include <string.h>

#include "rpc/hosts.h"
#include "tool/encoding.h"

const char *
hosts_add(const struct opt *o, char *arg)
{
	struct hosts *hosts = o->to;
	size_t before = hosts->count;
	struct host *items = reallocarray(hosts->items, before + strlen(arg) / 2 + 1, sizeof *items);
	char *text, *name;

	if (items == NULL)
		return opt_no_memory;
	hosts->items = items;
	text = arg + encoding_bom_length(arg, strlen(arg));
	while ((name = strsep(&text, ", \t\r\n")) != NULL)
		if (*name != '\0')
			items[hosts->count++] = (struct host){ .name = name };
	return hosts->count > before ? NULL : "names no host";
}

static int
compare(const void *a, const void *b)
{
	return strcmp(((const struct host *)a)->name, ((const struct host *)b)->name);
}

void
hosts_sort(struct hosts *hosts)
{
	size_t count = 1;

	qsort(hosts->items, hosts->count, sizeof *hosts->items, compare);
	for (size_t i = 1; i < hosts->count; i++)
		if (compare(&hosts->items[i], &hosts->items[count - 1]) != 0)
			hosts->items[count++] = hosts->items[i];
	hosts->count = count;
}

struct host *
hosts_find(const struct hosts *hosts, const char *name)
{
	struct host key = { .name = name };

	return name != NULL ? bsearch(&key, hosts->items, hosts->count, sizeof key, compare) : NULL;
}
