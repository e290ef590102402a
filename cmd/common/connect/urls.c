/* SPDX-License-Identifier: MIT */
/* See urls.h. */

#include <sys/socket.h>

#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "connect/urls.h"
#include "tool/encoding.h"

#define WHITE_SPACE " \t\r\n"
#define BEFORE_URL WHITE_SPACE "\"'"

void
urls_hide_variables(void)
{
	const char *const *name;
	char *value;

	for (name = urls_variables; *name != NULL; name++)
		if ((value = getenv(*name)) != NULL)
			urls_hide(value);
}

void
urls_remove_variable(const char *name)
{
	for (const char *const *ours = urls_variables; *ours != NULL; ours++)
		if (strcmp(name, *ours) == 0)
			return;
	urls_hide(getenv(name));
	unsetenv(name);
}

static char *
skip_white_space(char *text, char **end)
{
	text += strspn(text, WHITE_SPACE);
	while (*end > text && strchr(WHITE_SPACE, (*end)[-1]) != NULL)
		(*end)--;
	return text;
}

/* Returns the start of what urls_trim() leaves, and stores its end. */
static char *
find_trimmed(char *text, char **end)
{
	*end = text + strlen(text);
	text = skip_white_space(text + encoding_bom_length(text, strlen(text)), end);
	if ((*text != '"' && *text != '\'') || strchr(text + 1, *text) != *end - 1)
		return text;
	(*end)--;
	return skip_white_space(text + 1, end);
}

char *
urls_trim(char *text)
{
	char *end;

	text = find_trimmed(text, &end);
	*end = '\0';
	return text;
}

static bool
host_exists(const char *name)
{
	struct addrinfo *addresses;

	if (getaddrinfo(name, NULL, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &addresses) != 0)
		return false;
	freeaddrinfo(addresses);
	return true;
}

/* Messages and spools show the host and virtual host, so an ambiguous URL is accepted only if its host exists. */
static bool
add(struct urls *urls, const char *url, struct rmq_error *error)
{
	struct rmq_uri *uris = reallocarray(urls->uris, urls->count + 1, sizeof *uris);

	if (uris == NULL)
		return rmq_fail(error, RMQ_SYSTEM, 0, "out of memory");
	urls->uris = uris;
	if (!rmq_uri_parse(&uris[urls->count], url, error))
		return false;
	if (uris[urls->count].ambiguous && !host_exists(uris[urls->count].hosts[0].name)) {
		rmq_uri_free(&uris[urls->count]);
		return rmq_uri_refuse_ambiguous(error);
	}
	urls->count++;
	return true;
}

/* The first such separator that a URL follows, or else the end of the list. */
static char *
find_separator(char *list, char separator)
{
	for (char *at = list; (at = strchr(at, separator)) != NULL; at++) {
		const char *url = at + 1 + strspn(at + 1, BEFORE_URL);

		if (strncasecmp(url, "amqp://", 7) == 0 || strncasecmp(url, "amqps://", 8) == 0)
			return at;
	}
	return list + strlen(list);
}

static bool
has_url(char *value)
{
	return value != NULL && *find_separator(value, ';') != '\0';
}

/*
 * Whether this is one valid URL, whose ";amqp://" belongs to a password or to the connection's name.  A name never
 * takes in the next URL's login, because the broker logs and shows names.
 */
static bool
embeds_url(const char *url)
{
	struct rmq_error error;
	struct rmq_uri u;
	bool embeds = rmq_uri_parse(&u, url, &error) && (has_url(u.password) || has_url(u.key_password) ||
	    (has_url(u.connection_name) && strchr(strchr(u.connection_name, ';'), '@') == NULL));

	rmq_uri_free(&u);
	return embeds;
}

/* Cuts the list after its first URL, and stores the byte that stood there.  Returns what follows, or NULL. */
static char *
cut(char *list, char *separator)
{
	char *end = find_separator(list, ',');

	*separator = *end;
	*end = '\0';
	if (has_url(list) && !embeds_url(list + strspn(list, BEFORE_URL))) {
		*end = *separator;
		end = find_separator(list, ';');
		*separator = ';';
		*end = '\0';
	}
	return *separator != '\0' ? end + 1 : NULL;
}

/* Whether the colon follows a user name, and is not in a path or before a port, as in "host:80/users/ann@example". */
static bool
begins_password(const char *authority, const char *colon)
{
	size_t digits = strspn(colon + 1, "0123456789");

	return authority + strcspn(authority, "/\"") > colon && (digits == 0 || strspn(colon + 1 + digits, "/\"") == 0);
}

void
urls_hide_in_text(char *text)
{
	static const char parameter[] = "password=";
	char *end, *at, *secret;

	while ((text = strstr(text, "://")) != NULL) {
		text += strlen("://");
		end = text + strcspn(text, WHITE_SPACE);
		for (at = end; at > text && *at != '@';)
			at--;
		for (secret = text; (secret = strstr(secret, parameter)) != NULL && secret < end;) {
			secret += strlen(parameter);
			memset(secret, 'x', strcspn(secret, "&" WHITE_SPACE));
		}
		if ((secret = memchr(text, ':', (size_t)(at - text))) != NULL && begins_password(text, secret))
			memset(secret + 1, 'x', (size_t)(at - secret - 1));
	}
}

/* The list is trimmed as in urls_add(), because that decides where it is cut. */
void
urls_hide(char *list)
{
	char *end, *url = find_trimmed(list, &end), *next, separator, after = *end;

	for (*end = '\0'; url != NULL; url = next) {
		next = cut(url, &separator);
		rmq_uri_hide(url);
		if (next != NULL)
			next[-1] = separator;
	}
	*end = after;
}

bool
urls_add(struct urls *urls, const char *list, struct rmq_error *error)
{
	char *copy = strdup(list), *url, *next, separator;
	size_t len = strlen(list);
	bool ok = true;

	if (copy == NULL)
		return rmq_fail(error, RMQ_SYSTEM, 0, "out of memory");
	for (url = urls_trim(copy); url != NULL && ok; url = next) {
		next = cut(url, &separator);
		ok = add(urls, urls_trim(url), error);
	}
	explicit_bzero(copy, len);
	free(copy);
	return ok;
}
