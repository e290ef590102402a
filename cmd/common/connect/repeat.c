/* SPDX-License-Identifier: MIT */
/* See connect/repeat.h. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "connect/repeat.h"
#include "connect/urls.h"
#include "tool/cmdline.h"

struct line {
	FILE	*stream;
	bool	 lacks_memory;
	bool	 hid_password;
};

/* Frees the value. */
static void
add_option(struct line *l, const char *option, char *quoted_value)
{
	if (quoted_value != NULL)
		fprintf(l->stream, " %s %s", option, quoted_value);
	else
		l->lacks_memory = true;
	free(quoted_value);
}

static void
add_url(struct line *l, const char *url)
{
	char *hidden = strdup(url);

	if (hidden != NULL) {
		urls_hide(hidden);
		l->hid_password |= strcmp(hidden, url) != 0;
	}
	add_option(l, "-u", hidden != NULL ? cmdline_quote(hidden) : NULL);
	free(hidden);
}

/* A key that was given in place of a file's name must not be shown. */
static char *
quote_value(const char *option, const char *value)
{
	bool is_tls = strncmp(option, "--tls-", strlen("--tls-")) == 0;

	return cmdline_quote(strstr(value, RMQ_PEM_BEGIN) != NULL || (is_tls && rmq_tls_file_is_base64(value)) ?
	    "FILE" : value);
}

char *
repeat_options(const struct repeat_source *from)
{
	const struct overrides *o = from->overrides;
	enum password_source password = from->password->source;
	const struct { const char *option, *value; } named[] = {
		{ "--context", from->context }, { "--server", o->server }, { "--vhost", o->vhost },
		{ "--username", o->username }, { "--sasl", from->sasl },
		{ "--password-file", password == PASSWORD_OF_FILE ? from->password->name : NULL },
		{ "--tls-ca", o->tls_ca }, { "--tls-cert", o->tls_cert }, { "--tls-key", o->tls_key },
	};
	char *text;
	size_t len;
	struct line l = { .stream = open_memstream(&text, &len) };

	if (l.stream == NULL)
		return NULL;
	for (size_t i = 0; i < from->urls->count; i++)
		add_url(&l, from->urls->items[i]);
	for (size_t i = 0; i < sizeof named / sizeof *named; i++)
		if (named[i].value != NULL)
			add_option(&l, named[i].option, quote_value(named[i].option, named[i].value));
	if (o->port != 0)
		fprintf(l.stream, " --port %d", (int)o->port);
	if (password == PASSWORD_OF_URL ? l.hid_password : password != PASSWORD_OF_FILE)
		fputs(" --ask-password", l.stream);
	fprintf(l.stream, "%s%s", o->insecure ? " --insecure" : "", from->may_write ? " --read-only=no" : "");
	if (fclose(l.stream) == 0 && !l.lacks_memory)
		return text;
	free(text);
	return NULL;
}
