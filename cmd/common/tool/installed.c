/* SPDX-License-Identifier: MIT */
/* See installed.h. */

#include <sys/prctl.h>

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tool/installed.h"

static char path[2 * PATH_MAX];

static const char *
bin_directory(const char *argv0)
{
	static char self[PATH_MAX];

	if (realpath("/proc/self/exe", self) == NULL && (strchr(argv0, '/') == NULL || realpath(argv0, self) == NULL))
		return INSTALLED_BINDIR;
	*strrchr(self, '/') = '\0';
	return self;
}

/* "sandbox" is always installed with a prefix.  This must agree with PREFIXED_NAMES in cmake/tool.cmake. */
const char *
installed_prefix(const char *name)
{
	return *PROGRAM_PREFIX == '\0' && strcmp(name, "sandbox") == 0 ? "amqp-" : PROGRAM_PREFIX;
}

const char *
installed_plain_name(const char *argv0)
{
	const char *slash = strrchr(argv0, '/'), *name = slash != NULL ? slash + 1 : argv0;

	if (strcmp(name, "amqp-sandbox") == 0)
		return "sandbox";
	return strncmp(name, PROGRAM_PREFIX, strlen(PROGRAM_PREFIX)) == 0 ? name + strlen(PROGRAM_PREFIX) : name;
}

void
installed_name_process(const char *name)
{
	char installed[64];

	strlcpy(installed, installed_prefix(name), sizeof installed);
	strlcat(installed, name, sizeof installed);
	(void)prctl(PR_SET_NAME, installed);
}

/* Looks for a manual page, possibly compressed, in the installation and then in a build folder.  Sets `path'. */
static bool
find_page(const char *bin, const char *prefix, const char *name, char section)
{
	static const char *const suffixes[] = { "", ".gz", ".bz2", ".xz", ".zst" };

	for (size_t i = 0; i < sizeof suffixes / sizeof *suffixes; i++) {
		snprintf(path, sizeof path, "%s/%s/man%c/%s%s.%c%s", bin, BINDIR_TO_MANDIR, section, prefix, name,
		    section, suffixes[i]);
		if (access(path, R_OK) == 0)
			return true;
	}
	snprintf(path, sizeof path, "%s/../man/%s%s.%c", bin, prefix, name, section);
	return access(path, R_OK) == 0;
}

const char *
installed_page(const char *argv0, const char *name)
{
	const char *bin = bin_directory(argv0);
	const char *program = installed_prefix(name), *topic = "rmq-tools-";

	if (strncmp(name, "rmq", 3) == 0)
		program = topic = "";
	/* Topics are tried first, because rmq-worker can name both a topic's page and the worker's own page. */
	if (find_page(bin, topic, name, '7') || find_page(bin, topic, name, '5') || find_page(bin, program, name, '1'))
		return path;
	return NULL;
}
