/* SPDX-License-Identifier: MIT */
/* See overrides.h. */

#include <stdlib.h>
#include <string.h>

#include "connect/overrides.h"
#include "tool/tool.h"

bool
overrides_server_has_port(const struct overrides *o)
{
	const char *bracket;

	if (o->server == NULL)
		return false;
	bracket = strrchr(o->server, ']');
	return strchr(bracket != NULL ? bracket : o->server, ':') != NULL;
}

bool
overrides_redirect(const struct overrides *o)
{
	return o->server != NULL || o->port != 0 || o->vhost != NULL || o->username != NULL || o->sasl != SASL_UNSET;
}

bool
overrides_replace_login(const struct overrides *o, const struct rmq_uri *u)
{
	return o->username != NULL && strcmp(u->user, o->username) != 0 && *u->password != '\0' &&
	    strcmp(u->user, "guest") != 0;
}

static void
replace(char **field, const char *value)
{
	if (value == NULL)
		return;
	if (*field != NULL)
		explicit_bzero(*field, strlen(*field));
	free(*field);
	*field = tool_allocated(strdup(value));
}

static void
free_hosts(struct rmq_uri *u)
{
	size_t i;

	for (i = 0; i < u->nhosts; i++)
		free(u->hosts[i].name);
	free(u->hosts);
}

/* Replaces the URL's hosts with those of --server.  If that has no port, the port of the URL's first host is kept. */
static void
replace_hosts(const struct overrides *o, struct rmq_uri *u)
{
	struct rmq_error error = { 0 };
	struct rmq_uri other;
	char url[1100];
	size_t i;

	snprintf(url, sizeof url, "%s://%s", u->tls ? "amqps" : "amqp", o->server);
	if (strpbrk(o->server, "/?#@") != NULL)
		tool_fail(EX_USAGE, "cannot use --server: it is not HOST or HOST:PORT");
	if (!rmq_uri_parse(&other, url, &error))
		tool_fail(error.status == RMQ_SYSTEM ? EX_OSERR : EX_USAGE, "cannot use --server: %s", error.text);
	for (i = 0; i < other.nhosts && !overrides_server_has_port(o); i++)
		other.hosts[i].port = u->hosts[0].port;
	free_hosts(u);
	u->hosts = other.hosts;
	u->nhosts = other.nhosts;
	other.hosts = NULL;
	other.nhosts = 0;
	rmq_uri_free(&other);
}

/* Applies the login options.  The URL's password is dropped if --username names another user. */
static void
refine_login(const struct overrides *o, struct rmq_uri *u, const char *password)
{
	if (o->username != NULL && strcmp(u->user, o->username) != 0 && *u->user != '\0')
		replace(&u->password, "");
	replace(&u->user, o->username);
	replace(&u->password, password);
	if (o->sasl != SASL_UNSET)
		u->external = o->sasl == SASL_EXTERNAL;
	if (u->external && !u->tls)
		tool_fail(EX_USAGE, "cannot log in by certificate: that needs an amqps:// URL");
}

static void
refine_tls(const struct overrides *o, struct rmq_uri *u)
{
	const char *option = o->tls_ca != NULL ? "--tls-ca" : o->tls_cert != NULL ? "--tls-cert" :
	    o->tls_key != NULL ? "--tls-key" : NULL;

	if (option != NULL && !u->tls && !o->https)
		tool_fail(EX_USAGE, "cannot use %s: it needs an amqps:// URL, not amqp://", option);
	replace(&u->cacertfile, o->tls_ca);
	replace(&u->certfile, o->tls_cert);
	replace(&u->keyfile, o->tls_key);
	if (o->insecure)
		u->verify = 0;
}

static void
refine(const struct overrides *o, struct rmq_uri *u, const char *password)
{
	size_t i;

	if (o->server != NULL)
		replace_hosts(o, u);
	for (i = 0; i < u->nhosts && o->port != 0; i++)
		u->hosts[i].port = (uint16_t)o->port;
	replace(&u->vhost, o->vhost);
	refine_login(o, u, password);
	refine_tls(o, u);
	if (o->heartbeat != 0)
		u->heartbeat = -1;
	replace(&u->connection_name, o->connection_name);
}

/* `password' belongs to the first URL's user, so URLs with another user do not get it. */
void
overrides_apply(const struct overrides *o, struct urls *urls, const char *password)
{
	char *user = tool_allocated(strdup(urls->uris[0].user));

	for (size_t i = 0; i < urls->count; i++) {
		bool same = o->username != NULL || strcmp(urls->uris[i].user, user) == 0;

		refine(o, &urls->uris[i], same ? password : NULL);
	}
	free(user);
}
