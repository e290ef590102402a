/* SPDX-License-Identifier: MIT */
/* See export.h. */

#include <stdlib.h>
#include <string.h>

#include "connect/connect.h"
#include "connect/export.h"
#include "connect/urls.h"
#include "tool/tool.h"

enum { MAX_ADDED = 2 };	/* variables */

extern char **environ;

static void *
check(void *allocation)
{
	if (allocation == NULL)
		tool_fail(EX_OSERR, "cannot prepare the command's environment: out of memory");
	return allocation;
}

char **
export_copy(void)
{
	size_t n = 0;
	char **copy;

	while (environ[n] != NULL)
		n++;
	copy = check(calloc(n + MAX_ADDED + 1, sizeof *copy));
	for (size_t i = 0; i < n; i++)
		copy[i] = check(strdup(environ[i]));
	return copy;
}

/* Replaces the variable if it exists, and otherwise only if `add' is set. */
static void
set_variable(char **env, const char *name, const char *value, bool add)
{
	size_t len = strlen(name);

	while (*env != NULL && (strncmp(*env, name, len) != 0 || (*env)[len] != '='))
		env++;
	if (*env == NULL && !add)
		return;
	free(*env);
	if (asprintf(env, "%s=%s", name, value) == -1)
		check(NULL);
}

void
export_broker(char **env, const struct rmq_config *config)
{
	const char *management = connect_management_url();
	char *url = check(urls_format(config->uris, config->nuris));

	for (const char *const *name = urls_variables; *name != NULL; name++)
		set_variable(env, *name, url, name == urls_variables);
	set_variable(env, urls_management_variable, management != NULL ? management : "", management != NULL);
	free(url);
}

void
export_free(char **env)
{
	for (char **variable = env; variable != NULL && *variable != NULL; variable++)
		free(*variable);
	free(env);
}
