/* SPDX-License-Identifier: MIT */
/* See bundle.h. */

#include <sys/stat.h>

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "bundle/bundle.h"
#include "tool/save.h"
#include "tool/tool.h"

/* In a Markdown page, this mark precedes the name of the manual page that is generated from it. */
#define MANUAL_MARK "<!-- man: "

struct entry {
	bool		 is_link;
	const char	*path;
	const char	*text;		/* the file's contents, or the link's target */
};

/* Advances to the next entry, or from a zeroed one to the first; false at the end. */
static bool
next_entry(struct entry *e)
{
	const char *start = e->text != NULL ? strchr(e->text, '\0') + 1 : bundle_data;

	if (*start == '\0')
		return false;
	*e = (struct entry){ *start == 'l', start + 1, strchr(start, '\0') + 1 };
	return true;
}

static bool
is_page(const struct entry *e, const char *name)
{
	char file[NAME_MAX], manual[NAME_MAX], topic[NAME_MAX];

	snprintf(file, sizeof file, "/%.64s.md", name);
	snprintf(manual, sizeof manual, MANUAL_MARK "%.64s(", name);
	snprintf(topic, sizeof topic, MANUAL_MARK "rmq-tools-%.64s(", name);
	return strcmp(strrchr(e->path, '/'), file) == 0 || strstr(e->text, manual) != NULL ||
	    strstr(e->text, topic) != NULL;
}

/* Prints a page without its HTML comments, which are for scripts/docs, and without the empty line after each. */
static void
print_markdown(const char *text)
{
	while (*text != '\0') {
		size_t len = strcspn(text, "\n");

		if (strncmp(text, "<!--", 4) != 0)
			printf("%.*s\n", (int)len, text);
		else if (strncmp(text + len, "\n\n", 2) == 0)
			len++;
		text += len + (text[len] != '\0');
	}
}

bool
bundle_print_page(const char *name)
{
	for (struct entry e = { 0 }; next_entry(&e);)
		if (is_page(&e, name)) {
			print_markdown(e.text);
			return true;
		}
	return false;
}

static void
join(char path[PATH_MAX], const char *prefix, const char *below)
{
	if (snprintf(path, PATH_MAX, "%s/%s", prefix, below) >= PATH_MAX)
		tool_fail(EX_CANTCREAT, "cannot create files in %s: %s", prefix, strerror(ENAMETOOLONG));
}

/* Creates the directories of a path, except for those within its first `skip` bytes. */
static bool
make_directories(char *path, size_t skip)
{
	bool made = true;

	for (char *slash = strchr(path + skip, '/'); made && slash != NULL; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		made = mkdir(path, 0755) == 0 || errno == EEXIST;
		*slash = '/';
	}
	return made;
}

/* Creates a symbolic link, unless it exists already.  Another file there may be another package's, and gives EEXIST. */
static bool
make_link(const char *path, const char *target)
{
	char old[PATH_MAX];
	ssize_t len = readlink(path, old, sizeof old);

	if (len == (ssize_t)strlen(target) && memcmp(old, target, (size_t)len) == 0)
		return true;
	return symlink(target, path) == 0;
}

int
bundle_unpack(const char *prefix)
{
	char path[PATH_MAX];
	int status = EX_OK;

	join(path, prefix, BUNDLE_PROGRAM);
	if (access(path, X_OK) == -1)
		tool_fail(EX_NOINPUT, "cannot link to %s: %s; copy this program there first", path, strerror(errno));
	for (struct entry e = { 0 }; next_entry(&e);) {
		join(path, prefix, e.path);
		if (make_directories(path, strlen(prefix) + 1) &&
		    (e.is_link ? make_link(path, e.text) : save_file(path, e.text, 0644)))
			continue;
		if (errno != EEXIST)
			tool_fail(EX_CANTCREAT, "cannot create %s: %s", path, strerror(errno));
		tool_warn("cannot create %s: another file has that name, and is kept", path);
		status = EX_CANTCREAT;
	}
	return status;
}
