/* SPDX-License-Identifier: MIT */
/* See endpoint.h. */

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "connect/urls.h"
#include "management/endpoint.h"
#include "management/text.h"
#include "tool/tool.h"

enum { AMQP_PORT = 5672, AMQPS_PORT = 5671, HTTP_PORT = 15672, HTTPS_PORT = 15671 };

static char *
address(const char *prefix, const char *host, bool tls)
{
	struct text text;

	fputs(prefix, text_open(&text));
	urls_put_host(text.out, host, tls ? HTTPS_PORT : HTTP_PORT);
	return text_close(&text);
}

/*
 * Derives the API's URL from an AMQP host.  As over AMQP, the certificate is checked against the AMQP URL's
 * server_name_indication if it has one.
 */
static struct endpoint
derive(const struct rmq_uri *u, const struct rmq_host *amqp)
{
	const char *host = amqp->name, *scheme = u->tls ? "https://" : "http://";
	const char *name = u->server_name != NULL && *u->server_name != '\0' ? u->server_name : host;

	return (struct endpoint){
		.url = address(scheme, name, u->tls),
		.label = address(scheme, host, u->tls),
		.connect_to = address("::", host, u->tls),
		.broker = u,
	};
}

/* Whether a management URL has its own password, in which case the broker's login is not sent to it. */
static bool
has_password(const char *authority)
{
	const char *at = strchr(authority, '@');

	return at != NULL && authority + strcspn(authority, ":") < at;
}

static bool
is_https(const char *url)
{
	return strncasecmp(url, "https://", strlen("https://")) == 0;
}

const char *
endpoint_problem(const struct rmq_config *config, const char *url)
{
	const char *host, *at;

	if (!is_https(url) && strncasecmp(url, "http://", strlen("http://")) != 0)
		return "it must begin with http:// or https://";
	host = strstr(url, "://") + strlen("://");
	if (!is_https(url) && config->uris->tls && !has_password(host))
		return "the login of an amqps:// URL is never sent over http://; use https://, "
		    "or give this URL a user and password of its own";
	if ((at = strrchr(host, '@')) != NULL && at != host + strcspn(host, "/?#@"))
		return "a / ? # or @ in its password must be percent-encoded";
	return strcspn(at != NULL ? at + 1 : host, "/?#") == 0 ? "it names no host" : NULL;
}

static void
remove_suffix(char *text, const char *suffix)
{
	size_t len = strlen(text), n = strlen(suffix);

	if (len > n && strcmp(text + len - n, suffix) == 0)
		text[len - n] = '\0';
}

/* If the URL's host is an AMQP host with a server name, such as the near end of a tunnel, that name may apply too. */
static void
add_server_name(struct endpoint *endpoint, const struct rmq_uri *u, const char *host)
{
	bool bracketed = *host == '[';
	int len = (int)strcspn(host + bracketed, bracketed ? "]" : ":/"), written = len + 2 * bracketed;
	const char *name = u->server_name;
	struct text url, connect_to;

	for (size_t i = 0; i < u->nhosts && name != NULL && *name != '\0' && endpoint->named_url == NULL; i++) {
		if (strncasecmp(u->hosts[i].name, host + bracketed, (size_t)len) != 0 ||
		    u->hosts[i].name[len] != '\0' || host[written - 1] == '\0')
			continue;
		fprintf(text_open(&url), "%.*s", (int)(host - endpoint->url), endpoint->url);
		urls_put_name(url.out, name);
		fputs(host + written, url.out);
		endpoint->named_url = text_close(&url);
		fprintf(text_open(&connect_to), "::%.*s:", written, host);
		endpoint->named_connect_to = text_close(&connect_to);
	}
}

/* Parses the user's management URL, which may end in "/api", or in a fragment such as "/#/queues" from a browser. */
static struct endpoint
parse(const struct rmq_config *config, const char *url)
{
	const struct rmq_uri *u = config->uris;
	size_t scheme = strlen(is_https(url) ? "https://" : "http://");
	char *copy = text_check(strdup(url)), *host = copy + scheme, *at = strrchr(host, '@');
	struct endpoint endpoint;
	struct text label;

	if (is_https(url) && !u->tls && u->verify == 0)
		tool_warn("warning: the broker's certificate is not verified");
	host = at != NULL ? at + 1 : host;
	host[strcspn(host, "?#")] = '\0';
	remove_suffix(host, "/");
	remove_suffix(host, "/api");
	fprintf(text_open(&label), "%.*s%s", (int)scheme, url, host);
	endpoint = (struct endpoint){ .url = copy, .label = text_close(&label), .broker = u };
	for (size_t i = 0; i < config->nuris; i++)
		add_server_name(&endpoint, &config->uris[i], host);
	return endpoint;
}

struct endpoint *
endpoint_list(const struct rmq_config *config, const char *url, size_t *count)
{
	struct endpoint *list = NULL;

	*count = 0;
	if (url != NULL) {
		const char *problem = endpoint_problem(config, url);

		if (problem != NULL)
			tool_fail(EX_CONFIG, "cannot use the management URL: %s", problem);
		list = text_check(malloc(sizeof *list));
		list[(*count)++] = parse(config, url);
		return list;
	}
	for (const struct rmq_uri *u = config->uris; u < config->uris + config->nuris; u++)
		for (size_t i = 0; i < u->nhosts; i++) {
			if (u->hosts[i].port != (u->tls ? AMQPS_PORT : AMQP_PORT))
				continue;
			list = text_check(reallocarray(list, *count + 1, sizeof *list));
			list[(*count)++] = derive(u, &u->hosts[i]);
		}
	return list;
}
