/* SPDX-License-Identifier: MIT */
/* See bundle.h. */

#include <sys/stat.h>

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "bundle/bundle.h"
#include "bundle/hidden.h"
#include "bundle/search.h"
#include "tool/cmdline.h"
#include "tool/save.h"
#include "tool/tool.h"

/* In a Markdown page, this mark precedes the name of the manual page that is generated from it. */
#define MANUAL_MARK "<!-- man: "

enum entry_kind { ENTRY_FILE = 'f', ENTRY_LINK = 'l', ENTRY_PROGRAM = 'p' };

struct bundle_entry {
	enum entry_kind	 kind;
	const char	*path;
	const char	*text;		/* the file's contents, or the link's target */
};

/* Advances to the next entry, or from a zeroed one to the first; false at the end. */
static bool
next_entry(struct bundle_entry *e)
{
	const char *start = e->text != NULL ? strchr(e->text, '\0') + 1 : (const char *)bundle_data;

	if (*start == '\0')
		return false;
	*e = (struct bundle_entry){ (enum entry_kind)start[0], start + 1, strchr(start, '\0') + 1 };
	return true;
}

static bool
is_page(const struct bundle_entry *e, const char *name)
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
	for (struct bundle_entry e = { 0 }; next_entry(&e);)
		if (is_page(&e, name)) {
			print_markdown(e.text);
			return true;
		}
	return false;
}

bool
bundle_search(char *const words[])
{
	bool found = false;

	for (struct bundle_entry e = { 0 }; next_entry(&e);) {
		const char *file = strrchr(e.path, '/') + 1, *suffix = strrchr(file, '.');
		char name[NAME_MAX];

		if (suffix == NULL || strcmp(suffix, ".md") != 0)
			continue;
		snprintf(name, sizeof name, "%.*s", (int)(suffix - file), file);
		found |= search_page(name, e.text, words);
	}
	return found;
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

static bool
links_to(const char *path, const char *target)
{
	char found[PATH_MAX];
	ssize_t len = readlink(path, found, sizeof found);

	return len == (ssize_t)strlen(target) && memcmp(found, target, (size_t)len) == 0;
}

/* Creates a symbolic link, unless it exists already.  Another file there may be another package's, and gives EEXIST. */
static bool
make_link(const char *path, const char *target)
{
	return links_to(path, target) || symlink(target, path) == 0;
}

/* Renames a new link over an old one, so that a script that runs meanwhile always finds the name. */
static bool
replace_link(const char *path, const char *target)
{
	char draft[PATH_MAX + sizeof SAVE_DRAFT];

	snprintf(draft, sizeof draft, "%s%s", path, SAVE_DRAFT);
	return make_link(draft, target) && rename(draft, path) == 0;
}

/*
 * Links a name to the rmq that lies beside `program', because that program's own name may belong to another package.
 * A link to `program' is from an earlier installation, and is replaced.
 */
static bool
link_to_rmq(const char *path, const char *program)
{
	const char *slash = strrchr(program, '/');
	int folder_len = slash != NULL ? (int)(slash + 1 - program) : 0;
	char rmq[PATH_MAX];

	snprintf(rmq, sizeof rmq, "%.*srmq", folder_len, program);
	if (strcmp(program, rmq) != 0 && links_to(path, program))
		return replace_link(path, rmq);
	return make_link(path, rmq);
}

static void
warn_if_hiding(const char *link)
{
	char hidden[PATH_MAX];

	if (hidden_find(link, hidden))
		tool_warn("warning: %s hides %s; to keep using that program, run: rm %s", link, hidden,
		    cmdline_word(link));
}

/* Sets errno on failure. */
static bool
create_entry(const struct bundle_entry *e, const char *path)
{
	if (e->kind == ENTRY_FILE)
		return save_file(path, e->text, 0644);
	if (e->kind == ENTRY_LINK)
		return make_link(path, e->text);
	if (!link_to_rmq(path, e->text))
		return false;
	warn_if_hiding(path);
	return true;
}

int
bundle_unpack(const char *prefix)
{
	char path[PATH_MAX];
	int status = EX_OK;

	join(path, prefix, BUNDLE_PROGRAM);
	if (access(path, X_OK) == -1)
		tool_fail(EX_NOINPUT, "cannot link to %s: %s; copy this program there first", path, strerror(errno));
	for (struct bundle_entry e = { 0 }; next_entry(&e);) {
		join(path, prefix, e.path);
		if (make_directories(path, strlen(prefix) + 1) && create_entry(&e, path))
			continue;
		if (errno != EEXIST)
			tool_fail(EX_CANTCREAT, "cannot create %s: %s", path, strerror(errno));
		tool_warn("cannot create %s: another file has that name, and is kept", path);
		status = EX_CANTCREAT;
	}
	return status;
}
