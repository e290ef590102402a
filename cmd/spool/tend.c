/* SPDX-License-Identifier: MIT */
/* The commands that need no broker: status, retry, drop. */
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "spool/shelf.h"
#include "spool/spool.h"
#include "tool/escape.h"
#include "tool/tool.h"

/* How many there are, and which of them with what reason. */
static size_t
list_aside(const char *dir, const char *which)
{
	struct shelf s;
	size_t i, n;

	shelf_list(&s, dir, which);
	n = s.count;
	for (i = 0; i < n; i++) {
		char line[PATH_MAX], *safe;

		snprintf(line, sizeof line, "%s %s %s", which, s.names[i], shelf_reason(dir, which, s.names[i]));
		safe = escape_for(isatty(STDOUT_FILENO), line, strlen(line));
		puts(safe != NULL ? safe : "?");
		free(safe);
	}
	shelf_free(&s);
	return n;
}

int
spool_status(const char *dir, const char *id)
{
	size_t aside;
	struct shelf s;

	(void)id;
	if (!shelf_open(dir)) {
		puts("waiting 0");
		return EX_OK;
	}
	shelf_list(&s, dir, STORE_NEW);
	printf("waiting %zu", s.count);
	if (s.count > 0)
		printf(", the oldest for %" PRId64 " s", shelf_age(dir, STORE_NEW, s.names[0]));
	putchar('\n');
	shelf_free(&s);
	aside = list_aside(dir, STORE_FAILED);
	aside += list_aside(dir, STORE_BAD);
	return aside > 0 ? EX_FEWER : EX_OK;
}

/* An ID is a name, and no way out of the spool. */
static void
check_id(const char *id)
{
	if (strchr(id, '/') != NULL || !store_is_entry(id))
		tool_usage("'%s' is not a message ID as spool status prints them", id);
}

static void
retry(const char *dir, const char *id)
{
	if (!shelf_move(dir, STORE_FAILED, STORE_NEW, id))
		tool_fail(errno == ENOENT ? EX_NOINPUT : EX_IOERR, "cannot retry message %s: %s", id,
		    errno == ENOENT ? "no failed message has this ID (see spool status)" : strerror(errno));
	shelf_forget_reason(dir, STORE_FAILED, id);
}

int
spool_retry(const char *dir, const char *id)
{
	struct shelf s;

	if (!shelf_open(dir) && id == NULL)
		return EX_OK;
	if (id != NULL) {
		check_id(id);
		retry(dir, id);
	} else {
		shelf_list(&s, dir, STORE_FAILED);
		for (size_t i = 0; i < s.count; i++)
			retry(dir, s.names[i]);
		shelf_free(&s);
	}
	shelf_sync(dir, STORE_NEW);
	return EX_OK;
}

int
spool_drop(const char *dir, const char *id)
{
	static const char *const shelves[] = { STORE_FAILED, STORE_BAD, STORE_NEW };

	(void)shelf_open(dir);
	check_id(id);
	for (size_t i = 0; i < sizeof shelves / sizeof shelves[0]; i++) {
		if (shelf_remove(dir, shelves[i], id))
			return EX_OK;
		if (errno != ENOENT)
			break;
	}
	if (errno == ENOENT)
		tool_fail(EX_NOINPUT, "cannot drop message %s: no message has this ID (see spool status)", id);
	tool_fail(EX_IOERR, "cannot drop message %s: %s", id, strerror(errno));
}
