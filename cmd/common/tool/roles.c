/* SPDX-License-Identifier: MIT */
/* See roles.h. */

#include <libgen.h>
#include <string.h>
#include <unistd.h>

#include "tool/roles.h"
#include "tool/trust.h"

struct identity {
	struct stat	 st;			/* of the file, or of its directory if the file does not exist */
	char		 name[NAME_MAX + 1];	/* within that directory; empty if the file exists */
	bool		 is_descriptor;		/* named like /dev/stdout, so it is appended to and never replaced */
};

/* Returns false unless the path is a regular file, or could become one. */
static bool
identify(const char *path, struct identity *id)
{
	char real[PATH_MAX];
	bool resolved = trust_find(path, real);

	*id = (struct identity){ .is_descriptor = trust_is_descriptor(real) };
	if (stat(path, &id->st) == 0)
		return S_ISREG(id->st.st_mode);
	strlcpy(id->name, basename(real), sizeof id->name);
	return resolved && stat(dirname(real), &id->st) == 0;
}

static bool
is_same(const struct identity *a, const struct identity *b)
{
	return a->st.st_dev == b->st.st_dev && a->st.st_ino == b->st.st_ino && strcmp(a->name, b->name) == 0;
}

static bool
names_file(const struct opt *o, const char *value)
{
	return value != NULL && (o->replaces || (strstr(o->arg, "FILE") != NULL && strcmp(value, "-") != 0));
}

/* Returns another role that the option's file has, or NULL. */
static const char *
other_role(const struct opt *replacing, const char *path)
{
	static const char *const streams[] = { "standard input", "standard output", "standard error" };
	static char role[80];
	struct identity file, other = { 0 };
	const struct opt *o;

	if (!identify(path, &file) || file.is_descriptor)
		return NULL;
	for (int fd = 0; fd < 3; fd++)
		if (fstat(fd, &other.st) == 0 && is_same(&file, &other) &&
		    !(replacing->is_report && fd == STDOUT_FILENO && file.st.st_size == 0))
			return streams[fd];
	for (size_t i = 0; (o = opt_given_at(i, &path)) != NULL; i++)
		if (o != replacing && names_file(o, path) && identify(path, &other) && is_same(&file, &other)) {
			snprintf(role, sizeof role, "the file of --%.*s", (int)strcspn(o->name, "|"), o->name);
			return role;
		}
	return NULL;
}

bool
roles_check(struct opt_error *error)
{
	const char *path, *role;
	const struct opt *o;

	for (size_t i = 0; (o = opt_given_at(i, &path)) != NULL; i++)
		if (o->replaces && path != NULL && (role = other_role(o, path)) != NULL) {
			snprintf(error->text, sizeof error->text, "--%s would overwrite '%.160s', which is also %s",
			    o->name, path, role);
			return false;
		}
	return true;
}
