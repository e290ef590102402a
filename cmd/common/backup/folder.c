/* SPDX-License-Identifier: MIT */
/* See backup/folder.h. */
#include <sys/stat.h>

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "backup/folder.h"
#include "tool/save.h"

enum { MAX_SUBJECT = 64 };

static void
make_parents(char *path)
{
	for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		(void)save_directory(path);
		*slash = '/';
	}
}

static bool
is_in_foreign_home(const char *folder)
{
	const char *home = getenv("HOME");
	size_t len = home != NULL ? strlen(home) : 0;
	struct stat st;

	while (len > 1 && home[len - 1] == '/')
		len--;
	if (len == 0 || strncmp(folder, home, len) != 0 || (folder[len] != '\0' && folder[len] != '/'))
		return false;
	return stat(home, &st) == 0 && st.st_uid != geteuid();
}

/* The name is a template of mkostemps(3). */
static void
make_name(char name[static NAME_MAX], const char *kind, const char *subject, const char *suffix)
{
	char when[sizeof "20270105T120000Z"];
	time_t now = time(NULL);
	struct tm tm;

	strftime(when, sizeof when, "%Y%m%dT%H%M%SZ", gmtime_r(&now, &tm));
	snprintf(name, NAME_MAX, "%s-%.*s%s%s-XXXXXX%s", kind, MAX_SUBJECT, subject, *subject != '\0' ? "-" : "", when,
	    suffix);
	for (char *c = name; *c != '\0'; c++)
		if (!isascii((unsigned char)*c) || (!isalnum((unsigned char)*c) && strchr("._-", *c) == NULL))
			*c = '_';
}

int
backup_folder_create(enum backup_folder folder, const char *kind, const char *subject, const char *suffix,
    char path[static PATH_MAX])
{
	static const struct { const char *variable, *prefix; } places[] = {
		[BACKUP_IN_STATE] = { "XDG_STATE_HOME", "rmq-tools/" },
		[BACKUP_IN_HOME] = { "HOME", ".local/state/rmq-tools/" },
		[BACKUP_IN_TMPDIR] = { "TMPDIR", "rmq-tools-" },
		[BACKUP_IN_TMP] = { NULL, "rmq-tools-" },
	};
	static_assert(sizeof places / sizeof *places == BACKUP_FOLDERS);
	const char *base = places[folder].variable != NULL ? getenv(places[folder].variable) : "/tmp";
	bool is_temporary = backup_folder_is_temporary(folder);
	char name[NAME_MAX];
	int fd;

	make_name(name, kind, subject, suffix);
	if (base == NULL || base[0] != '/' || (!is_temporary && is_in_foreign_home(base)) ||
	    snprintf(path, PATH_MAX, "%s/%s%s", base, places[folder].prefix, name) >= PATH_MAX) {
		errno = ENOENT;
		return -1;
	}
	if (!is_temporary)
		make_parents(path);
	if ((fd = mkostemps(path, (int)strlen(suffix), O_CLOEXEC)) != -1)
		save_name(path);
	return fd;
}
