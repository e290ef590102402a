/* SPDX-License-Identifier: MIT */
/* See shelf.h. */
#include <sys/stat.h>

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "spool/shelf.h"
#include "tool/escape.h"
#include "tool/save.h"
#include "tool/tool.h"
#include "tool/trust.h"

enum { PIECE = 64 * 1024, MAX_LISTINGS = 4 };

/* Whether the directory has files, but no part of a spool.  An empty volume is a spool that no sender has used yet. */
static bool
is_other_directory(const char *dir)
{
	DIR *d = opendir(dir);
	const struct dirent *file;
	bool has_files = false;

	if (d == NULL)
		return false;
	while ((file = readdir(d)) != NULL && strcmp(file->d_name, STORE_NEW) != 0 &&
	    strcmp(file->d_name, STORE_FAILED) != 0 && strcmp(file->d_name, STORE_BAD) != 0)
		has_files = has_files || (file->d_name[0] != '.' && strcmp(file->d_name, "lost+found") != 0);
	closedir(d);
	return has_files && file == NULL;
}

bool
shelf_open(const char *dir)
{
	if (is_other_directory(dir) && access(dir, W_OK) == 0) {
		tool_warn("warning: '%s' is not a spool; name the directory of --spool", dir);
		return false;
	}
	if (!store_open(dir, false))
		tool_fail(EX_NOINPUT, "cannot open spool '%s': %s", dir, strerror(errno));
	return true;
}

static int
is_entry(const struct dirent *file)
{
	return store_is_entry(file->d_name);
}

void
shelf_list(struct shelf *s, const char *dir, const char *which)
{
	struct dirent **files = NULL;
	char path[PATH_MAX];
	int n = store_path(path, dir, which, "") ? scandir(path, &files, is_entry, alphasort) : -1;

	if (n == -1)
		tool_fail(EX_NOINPUT, "cannot open spool '%s': %s", dir, strerror(errno));
	s->names = calloc((size_t)n + 1, sizeof *s->names);
	s->count = 0;
	for (int i = 0; i < n; i++) {
		if (s->names == NULL || (s->names[s->count++] = strdup(files[i]->d_name)) == NULL)
			tool_fail(EX_OSERR, "cannot list the messages: out of memory");
		free(files[i]);
	}
	free(files);
}

/*
 * A listing is no snapshot: it can miss a file that is added meanwhile, and have a later one.  But a sender finishes
 * one file before it names the next, so a second listing has no gap up to the first one's last name.  Files can still
 * appear before that name through spool retry, or without end if the clock was set back, so repetitions are limited.
 */
void
shelf_list_in_order(struct shelf *s, const char *dir)
{
	char last[NAME_MAX + 1];
	size_t known = 0;

	shelf_list(s, dir, STORE_NEW);
	if (s->count > 0)
		strlcpy(last, s->names[s->count - 1], sizeof last);
	for (int listings = 1; s->count > known && listings < MAX_LISTINGS; listings++) {
		known = s->count;
		shelf_free(s);
		shelf_list(s, dir, STORE_NEW);
		while (s->count > 0 && strcoll(s->names[s->count - 1], last) > 0)
			free(s->names[--s->count]);
	}
}

void
shelf_free(struct shelf *s)
{
	while (s->count > 0)
		free(s->names[--s->count]);
	free(s->names);
	s->names = NULL;
}

int64_t
shelf_age(const char *dir, const char *which, const char *name)
{
	char path[PATH_MAX];
	struct stat st;
	time_t now = time(NULL);

	if (!store_path(path, dir, which, name) || stat(path, &st) == -1 || st.st_mtime > now)
		return 0;
	return (int64_t)(now - st.st_mtime);
}

static bool
read_all(int fd, struct rmq_buffer *to)
{
	ssize_t n;

	do {
		errno = ENOMEM;
		if (!rmq_buffer_reserve(to, PIECE) || (n = read(fd, to->data + to->len, PIECE)) == -1)
			return false;
		to->len += (size_t)n;
	} while (n > 0);
	return true;
}

bool
shelf_read(const char *dir, const char *name, struct rmq_buffer *to)
{
	char path[PATH_MAX];
	int fd = store_path(path, dir, STORE_NEW, name) ? trust_open(path, O_RDONLY, 0) : -1, why;
	bool ok;

	to->len = 0;
	if (fd == -1)
		return false;
	ok = read_all(fd, to);
	why = errno;
	close(fd);
	errno = why;
	return ok;
}

static bool
reason_path(char path[static PATH_MAX], const char *dir, const char *which, const char *name)
{
	return store_path(path, dir, which, name) && strlcat(path, ".why", PATH_MAX) < PATH_MAX;
}

/* What a broker says may be any bytes, and people will read it. */
static bool
write_reason(const char *dir, const char *which, const char *name, const char *why)
{
	char path[PATH_MAX], *safe = escape_for(false, why, strlen(why)), *line = NULL;
	bool ok = reason_path(path, dir, which, name) && safe != NULL && asprintf(&line, "%s\n", safe) != -1 &&
	    save_file_for_owner(path, line);

	free(safe);
	free(line);
	return ok;
}

bool
shelf_set_aside(const char *dir, const char *name, const char *which, const char *why)
{
	if (!write_reason(dir, which, name, why) || !shelf_move(dir, STORE_NEW, which, name))
		return false;
	shelf_sync(dir, which);
	tool_warn("moved message %s to %s/%s: %s; %s", name, dir, which, why, strcmp(which, STORE_FAILED) == 0 ?
	    "fix the cause, then use spool retry and spool flush" : "spool drop deletes it");
	return true;
}

const char *
shelf_reason(const char *dir, const char *which, const char *name)
{
	static char line[1024];
	char path[PATH_MAX];
	FILE *file = reason_path(path, dir, which, name) ? fopen(path, "re") : NULL;

	if (file == NULL || fgets(line, sizeof line, file) == NULL)
		line[0] = '\0';
	line[strcspn(line, "\n")] = '\0';
	if (file != NULL)
		fclose(file);
	return line;
}

void
shelf_forget_reason(const char *dir, const char *which, const char *name)
{
	char path[PATH_MAX];

	if (reason_path(path, dir, which, name))
		(void)unlink(path);
}

bool
shelf_move(const char *dir, const char *from, const char *to, const char *name)
{
	char old[PATH_MAX], new[PATH_MAX];

	return store_path(old, dir, from, name) && store_path(new, dir, to, name) && rename(old, new) == 0;
}

bool
shelf_remove(const char *dir, const char *which, const char *name)
{
	char path[PATH_MAX];

	if (!store_path(path, dir, which, name) || unlink(path) == -1)
		return false;
	shelf_forget_reason(dir, which, name);
	return true;
}

void
shelf_sync(const char *dir, const char *which)
{
	char path[PATH_MAX];

	if (store_path(path, dir, which, ""))
		save_name(path);
}
