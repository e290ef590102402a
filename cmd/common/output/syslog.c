/* SPDX-License-Identifier: MIT */
/* See syslog.h. */

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "message/origin.h"
#include "message/severity.h"
#include "output/syslog.h"
#include "tool/date.h"

enum { HOST_MOST = 255, APP_MOST = 48, PROCESS_MOST = 128, KIND_MOST = 32 };

static struct rmq_bytes
header(const struct rmq_properties *p, const char *name)
{
	struct rmq_bytes value = { 0 };

	if (p->headers != NULL)
		rmq_table_string(p->headers, name, &value);
	return value;
}

static int
priority(const struct rmq_delivery *d, const struct rmq_properties *p)
{
	struct rmq_bytes facility = header(p, "facility"), severity = header(p, "severity");
	struct rmq_bytes key = origin_as_published(d, p->headers).routing_key;
	char both[40];
	int known;

	if (facility.len + severity.len + 1 < sizeof both) {
		snprintf(both, sizeof both, "%.*s.%.*s", RMQ_TEXT(facility), RMQ_TEXT(severity));
		if ((known = severity_parse(both, strlen(both))) >= 0)
			return known;
	}
	return severity_of_key(key.data, key.len);
}

/* A field has no blanks, and one that is not there is a dash. */
static void
put_field(struct output *out, struct rmq_bytes value, size_t most)
{
	const char *text = value.data;
	char field[HOST_MOST + 2] = " -";
	size_t len = value.len < most ? value.len : most;

	for (size_t i = 0; i < len; i++)
		field[i + 1] = text[i] > ' ' && text[i] <= '~' ? text[i] : '?';
	output_add(out, field, len > 0 ? len + 1 : 2);
}

static void
put_time(struct output *out, const struct rmq_properties *p)
{
	time_t t = (time_t)date_seconds(p->timestamp);
	char text[40] = "";
	struct tm tm;

	if (p->has & RMQ_HAS_TIMESTAMP && gmtime_r(&t, &tm) != NULL && tm.tm_year + 1900 <= 9999)
		strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &tm);
	put_field(out, rmq_bytes(text), sizeof text);
}

/* The line ends where the message does; newlines in it are written as rsyslog writes them. */
static void
put_body(struct output *out, struct rmq_bytes body)
{
	const char *text = body.data, *end, *newline;

	if (body.len == 0)
		return;
	end = text + body.len - (text[body.len - 1] == '\n');
	while (text < end && (newline = memchr(text, '\n', (size_t)(end - text))) != NULL) {
		output_show(out, text, (size_t)(newline - text));
		output_add(out, "#012", 4);
		text = newline + 1;
	}
	output_show(out, text, (size_t)(end - text));
}

void
syslog_put(const struct received *r, struct output *out)
{
	static const struct rmq_properties none;
	const struct rmq_properties *p = r->properties != NULL ? r->properties : &none;
	char begin[16];

	output_add(out, begin, (size_t)snprintf(begin, sizeof begin, "<%d>1", priority(r->delivery, p)));
	put_time(out, p);
	put_field(out, header(p, "hostname"), HOST_MOST);
	put_field(out, p->app_id, APP_MOST);
	put_field(out, header(p, "procid"), PROCESS_MOST);
	put_field(out, p->type, KIND_MOST);
	output_add(out, " - ", 3);
	put_body(out, r->delivery->body);
}
