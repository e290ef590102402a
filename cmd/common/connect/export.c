/* SPDX-License-Identifier: MIT */
/* See export.h. */

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "connect/connect.h"
#include "connect/export.h"
#include "connect/inherit.h"
#include "connect/urls.h"
#include "tool/tool.h"

enum { URL, OPTIONS, MANAGEMENT_URL, CONTEXT, VARIABLES };
enum { MAX_ADDED = VARIABLES + 1 };

extern char **environ;

static char *inherited_url;

void
export_keep_url(void)
{
	const char *name, *url;

	inherit_drop_defaults();
	if ((name = urls_variable()) != NULL && (url = getenv(name)) != NULL)
		inherited_url = tool_allocated(strdup(url));
}

/* The exported URL omits our --connection-name, which is not the command's and which other clients would refuse. */
static char *
format_url(const struct connect_state *state, const char *vhost)
{
	struct rmq_uri *uris = tool_allocated(calloc(state->urls->count, sizeof *uris));
	char *url;

	for (size_t i = 0; i < state->urls->count; i++) {
		uris[i] = state->urls->uris[i];
		if (vhost != NULL)
			uris[i].vhost = (char *)vhost;
		if (state->overrides->connection_name != NULL)
			uris[i].connection_name = NULL;
	}
	url = urls_format(uris, state->urls->count);
	free(uris);
	return url;
}

/* An inherited URL that still describes our connection is exported as written, for commands that parse it. */
static const struct environ_variable *
variables_for(const char *vhost)
{
	static struct environ_variable variables[VARIABLES + 1];
	static char *url, *options;
	const struct connect_state *state = connect_state();
	const char *context = urls_context();

	if (url != NULL)
		explicit_bzero(url, strlen(url));
	free(url);
	free(options);
	url = tool_allocated(state->is_variable && vhost == NULL ? strdup(inherited_url) : format_url(state, vhost));
	options = inherit_format(url, state->overrides, renewal_source());
	variables[URL] = (struct environ_variable){ urls_variables[0], url };
	variables[OPTIONS] = (struct environ_variable){ inherit_variable, options };
	variables[MANAGEMENT_URL] = (struct environ_variable){ urls_management_variable, connect_management_url() };
	variables[CONTEXT] = (struct environ_variable){ inherit_context_variable, context != NULL ? context : "" };
	return variables;
}

const struct environ_variable *
export_connection(void)
{
	return variables_for(NULL);
}

char **
export_copy(void)
{
	size_t n = 0;
	char **copy;

	while (environ[n] != NULL)
		n++;
	copy = tool_allocated(calloc(n + MAX_ADDED + 1, sizeof *copy));
	for (size_t i = 0; i < n; i++)
		copy[i] = tool_allocated(strdup(environ[i]));
	return copy;
}

/* Replaces the variable if it exists in `env'.  A missing variable is added only if `add' is set. */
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
		tool_out_of_memory();
}

/* Sets the connection's variables in `env', and returns the exported URL. */
static const char *
set_connection(char **env, const char *vhost)
{
	const struct environ_variable *variables = variables_for(vhost);

	for (const struct environ_variable *v = variables; v->name != NULL; v++)
		set_variable(env, v->name, v->value != NULL ? v->value : "", v->value != NULL);
	return variables[URL].value;
}

void
export_default(char **env)
{
	const char *url = set_connection(env, NULL);
	const char *management = getenv(urls_management_variable) == NULL ? connect_management_url() : NULL;
	char hashes[40];

	snprintf(hashes, sizeof hashes, "%" PRIx64 " %" PRIx64, rmq_hash(0, rmq_bytes(url)),
	    rmq_hash(0, rmq_bytes(management)));
	set_variable(env, inherit_defaults_variable, hashes, true);
}

void
export_broker(char **env, const char *sandbox)
{
	const char *url = set_connection(env, sandbox);

	for (const char *const *name = urls_variables + 1; *name != NULL; name++)
		set_variable(env, *name, url, false);
	set_variable(env, inherit_defaults_variable, "", false);
	if (sandbox != NULL)
		set_variable(env, "RMQ_SANDBOX", sandbox, true);
}

void
export_free(char **env)
{
	for (char **variable = env; variable != NULL && *variable != NULL; variable++)
		free(*variable);
	free(env);
}
