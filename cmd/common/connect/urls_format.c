/* SPDX-License-Identifier: MIT */
/* Writes parsed addresses as URLs.  See urls.h. */

#include <stdlib.h>
#include <string.h>

#include "connect/urls.h"

struct query {
	FILE	*out;
	char	 separator;	/* '?' or '&', to be written before the next parameter */
};

void
urls_put_encoded(FILE *out, const char *text)
{
	static const char unreserved[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";

	for (; *text != '\0'; text++)
		if (strchr(unreserved, *text) != NULL)
			putc(*text, out);
		else
			fprintf(out, "%%%02X", (unsigned char)*text);
}

void
urls_put_name(FILE *out, const char *name)
{
	const char *zone = strchr(name, '%');

	if (strchr(name, ':') == NULL)
		urls_put_encoded(out, name);
	else if (zone == NULL)
		fprintf(out, "[%s]", name);
	else
		fprintf(out, "[%.*s%%25%s]", (int)(zone - name), name, zone + 1);
}

void
urls_put_host(FILE *out, const char *name, unsigned port)
{
	urls_put_name(out, name);
	fprintf(out, ":%u", port);
}

static void
put_text(struct query *q, const char *name, const char *value)
{
	if (value == NULL || *value == '\0')
		return;
	fprintf(q->out, "%c%s=", q->separator, name);
	urls_put_encoded(q->out, value);
	q->separator = '&';
}

static void
put_number(struct query *q, const char *name, int value)
{
	char digits[16];

	snprintf(digits, sizeof digits, "%d", value);
	put_text(q, name, value >= 0 ? digits : NULL);
}

static void
put_query(FILE *out, const struct rmq_uri *u)
{
	struct query q = { out, '?' };

	put_number(&q, "heartbeat", u->heartbeat);
	put_number(&q, "connection_timeout", u->connection_timeout);
	put_number(&q, "channel_max", u->channel_max);
	put_number(&q, "frame_max", u->frame_max);
	put_text(&q, "auth_mechanism", u->external ? "external" : NULL);
	put_text(&q, "connection_name", u->connection_name);
	if (!u->tls)
		return;
	put_text(&q, "cacertfile", u->cacertfile);
	put_text(&q, "certfile", u->certfile);
	put_text(&q, "keyfile", u->keyfile);
	put_text(&q, "password", u->key_password);
	put_text(&q, "verify", u->verify == 0 ? "verify_none" : NULL);
	put_number(&q, "depth", u->depth);
	if (u->server_name != NULL)
		put_text(&q, "server_name_indication", *u->server_name != '\0' ? u->server_name : "disable");
}

static void
put_url(FILE *out, const struct rmq_uri *u)
{
	fputs(u->tls ? "amqps://" : "amqp://", out);
	urls_put_encoded(out, u->user);
	putc(':', out);
	urls_put_encoded(out, u->password);
	for (size_t i = 0; i < u->nhosts; i++) {
		putc(i == 0 ? '@' : ',', out);
		urls_put_host(out, u->hosts[i].name, u->hosts[i].port);
	}
	putc('/', out);
	urls_put_encoded(out, u->vhost);
	put_query(out, u);
}

char *
urls_format(const struct rmq_uri *uris, size_t count)
{
	char *list = NULL;
	size_t len;
	FILE *out = open_memstream(&list, &len);
	bool failed;

	if (out == NULL)
		return NULL;
	for (size_t i = 0; i < count; i++) {
		if (i > 0)
			putc(',', out);
		put_url(out, &uris[i]);
	}
	failed = ferror(out);
	if (fclose(out) == 0 && !failed)
		return list;
	free(list);
	return NULL;
}
