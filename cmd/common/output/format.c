/* SPDX-License-Identifier: MIT */
/* See format.h. */

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "match/selector.h"
#include "output/format.h"
#include "output/syslog.h"
#include "output/terminal.h"
#include "tool/date.h"
#include "tool/escape.h"

enum { SPARE = 1024 * 1024, WIDEST = 1000 };	/* a larger buffer is given back; blanks and text of a letter */
enum { MAX_LABEL_VALUE = 255 };	/* bytes, before they are escaped */

/* What a letter stands for.  False: no memory. */

static bool
get_body(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	(void)f, (void)p;
	*text = r->delivery->body;
	return true;
}

static struct rmq_bytes
number(int64_t n)
{
	static char digits[24];

	return (struct rmq_bytes){ (size_t)snprintf(digits, sizeof digits, "%" PRId64, n), digits };
}

static bool
get_size(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	(void)f, (void)p;
	*text = number((int64_t)r->delivery->body.len);
	return true;
}

static bool
get_queue(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	(void)f, (void)p;
	*text = rmq_bytes(r->queue);
	return true;
}

static bool
get_argument(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	(void)f, (void)p;
	*text = rmq_bytes(r->argument);
	return true;
}

static bool
get_envelope(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	bool complete = rmq_envelope_json(r->delivery, r->queue, r->properties, &f->json);

	(void)p;
	*text = (struct rmq_bytes){ f->json.len, f->json.data };
	return complete;
}

static bool
get_headers(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	bool some = r->properties != NULL && r->properties->headers != NULL;
	bool complete = !some || rmq_table_json(r->properties->headers, &f->json);

	(void)p;
	*text = some ? (struct rmq_bytes){ f->json.len, f->json.data } : rmq_bytes("{}");
	return complete;
}

static bool
get_field(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	(void)f;
	*text = field_text(&p->field, r->properties, r->delivery);
	if (text->data == NULL && p->nested != NULL) {
		struct selector_value value = selector_get_nested(p->nested, r->properties);

		if (value.kind != SELECTED_STRUCTURE)
			*text = value.text;
	}
	if (p->path != NULL && (text->data != NULL || field_is_there(&p->field, r->properties, r->delivery)))
		p->path->found = true;
	else if (p->path != NULL)
		*text = selector_get(p->path, r->properties, r->delivery).text;
	return true;
}

/* Less than nothing where clocks differ. */
static bool
get_age(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	(void)f, (void)p;
	if (r->properties != NULL && r->properties->has & RMQ_HAS_TIMESTAMP)
		*text = number((int64_t)((uint64_t)time(NULL) - date_seconds(r->properties->timestamp)));
	return true;
}

static bool
get_time(struct format *f, const struct format_piece *p, const struct received *r, struct rmq_bytes *text)
{
	static char utc[32];
	time_t now = time(NULL);
	struct tm tm;

	(void)f, (void)p, (void)r;
	*text = (struct rmq_bytes){ strftime(utc, sizeof utc, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&now, &tm)), utc };
	return true;
}

struct format_letter {
	char		 letter;
	bool		 of_properties;	/* they must be decoded */
	bool		 (*get)(struct format *, const struct format_piece *, const struct received *,
			    struct rmq_bytes *);	/* NULL: syslog_put() writes it, and there is no width */
	const char	*field;		/* for get_field() */
};

static const struct format_letter letters[] = {
	{ 's', false, get_body, NULL },
	{ 'S', false, get_size, NULL },
	{ 'q', false, get_queue, NULL },
	{ 'j', true, get_envelope, NULL },
	{ 'h', true, get_headers, NULL },
	{ 'A', true, get_age, NULL },
	{ 't', false, get_time, NULL },
	{ 'r', false, get_field, "routing_key" },
	{ 'e', false, get_field, "exchange" },
	{ 'd', false, get_field, "redelivered" },
	{ 'T', true, get_field, "timestamp" },
	{ 'i', true, get_field, "message_id" },
	{ 'c', true, get_field, "correlation_id" },
	{ 'C', true, get_field, "content_type" },
	{ 'E', true, get_field, "content_encoding" },
	{ 'm', true, get_field, "delivery_mode" },
	{ 'P', true, get_field, "priority" },
	{ 'R', true, get_field, "reply_to" },
	{ 'x', true, get_field, "expiration" },
	{ 'k', true, get_field, "type" },
	{ 'u', true, get_field, "user_id" },
	{ 'a', true, get_field, "app_id" },
	{ 'l', true, get_field, "cluster_id" },
	{ 'y', true, NULL, NULL },
	{ 0 }
};

static const struct format_letter named = { '{', true, get_field, NULL };
static const struct format_letter argument = { 0, false, get_argument, NULL };

/* A specification becomes pieces. */

struct compiler {
	struct format	*format;
	const char	*in;		/* what is left of the specification */
	char		*out;		/* where the next byte of text goes */
	char		*why;
	size_t		 size;
	const char	*placeholder;	/* of the argument; NULL: none */
};

static bool
at_placeholder(const struct compiler *c)
{
	return c->placeholder != NULL && strncmp(c->in, c->placeholder, strlen(c->placeholder)) == 0;
}

static bool
complain(struct compiler *c, const char *problem, const char *what, size_t len)
{
	snprintf(c->why, c->size, "%s %.*s", problem, (int)len, what);
	return false;
}

static void
end_text(struct compiler *c, const char *begin)
{
	if (c->out > begin)
		c->format->pieces[c->format->npieces++] =
		    (struct format_piece){ .text = begin, .len = (size_t)(c->out - begin) };
}

/* "%{NAME}": the name lies where text would. */
static bool
compile_name(struct compiler *c, struct format_piece *p, const char *name)
{
	size_t len = strcspn(name, "}");

	if (name[len] == '\0')
		return complain(c, "incomplete", c->in, 2);
	memcpy(c->out, name, len);
	c->out[len] = '\0';
	if (field_find(&p->field, c->out) != NULL)
		return complain(c, "unknown", c->in, (size_t)(name + len + 1 - c->in));
	if ((p->nested = malloc(sizeof *p->nested)) == NULL)
		return complain(c, "out of", "memory", 6);
	selector_init_nested(p->nested, c->out);
	if (*c->out == '.') {
		if ((p->path = malloc(sizeof *p->path)) == NULL)
			return complain(c, "out of", "memory", 6);
		/* An invalid path can only name a header, but format_report() warns of it too. */
		(void)selector_parse(p->path, c->out, len, !path_is_valid(c->out));
	}
	p->letter = &named;
	c->out += len + 1;
	c->in = name + len + 1;
	return true;
}

/* "-20" before a letter.  Where it ends. */
static const char *
compile_width(struct format_piece *p, const char *in)
{
	p->left = *in == '-';
	for (in += p->left; isdigit((unsigned char)*in) && p->width < WIDEST; in++)
		p->width = 10 * p->width + (size_t)(*in - '0');
	return in;
}

/* A letter after '%': a piece of its own. */
static bool
compile_letter(struct compiler *c)
{
	struct format_piece *p = &c->format->pieces[c->format->npieces++];
	const char *at = compile_width(p, c->in + 1);
	const struct format_letter *l;

	if (*at == '\0')
		return complain(c, "incomplete", c->in, (size_t)(at - c->in));
	c->format->properties = c->format->properties || *at == '{';
	if (*at == '{')
		return compile_name(c, p, at + 1);
	for (l = letters; l->letter != *at; l++)
		if (l->letter == 0)
			return complain(c, "unknown", c->in, (size_t)(at + 1 - c->in));
	c->format->properties = c->format->properties || l->of_properties;
	c->format->routing = c->format->routing || *at == 'e' || *at == 'r';
	p->letter = l;
	c->in = at + 1;
	return l->field == NULL || field_find(&p->field, l->field) == NULL;
}

static bool
compile_hex(struct compiler *c)
{
	char digits[3] = { 0 };

	if (!isxdigit((unsigned char)c->in[2]) || !isxdigit((unsigned char)c->in[3]))
		return complain(c, "incomplete", c->in, 2);
	memcpy(digits, c->in + 2, 2);
	*c->out++ = (char)strtol(digits, NULL, 16);
	c->in += 4;
	return true;
}

static bool
compile_escape(struct compiler *c)
{
	static const char names[] = "ntr0\\", bytes[] = "\n\t\r\0\\";
	const char *name;

	if (c->in[1] == 'x')
		return compile_hex(c);
	if (c->in[1] == '\0')
		return complain(c, "incomplete", c->in, 1);
	if ((name = strchr(names, c->in[1])) == NULL)
		return complain(c, "unknown", c->in, 2);
	*c->out++ = bytes[name - names];
	c->in += 2;
	return true;
}

/* Bytes up to the next letter, with the escapes and %% replaced. */
static bool
compile_text(struct compiler *c)
{
	const char *begin = c->out;

	while (*c->in != '\0' && !at_placeholder(c)) {
		if (c->in[0] == '%' && c->in[1] != '%')
			break;
		if (*c->in == '\\') {
			if (!compile_escape(c))
				return false;
			continue;
		}
		c->in += *c->in == '%';
		*c->out++ = *c->in++;
	}
	end_text(c, begin);
	return true;
}

static bool
compile(struct format *f, const char *spec, const char *placeholder, char *why, size_t size)
{
	struct compiler c = { .format = f, .in = spec, .why = why, .size = size, .placeholder = placeholder };

	*f = (struct format){ 0 };
	f->pieces = calloc(strlen(spec) + 1, sizeof *f->pieces);
	f->text = c.out = malloc(strlen(spec) + 1);
	if (f->pieces == NULL || f->text == NULL)
		return complain(&c, "out of", "memory", 6);
	while (*c.in != '\0')
		if (at_placeholder(&c)) {
			f->pieces[f->npieces++].letter = &argument;
			c.in += strlen(c.placeholder);
		} else if (!(*c.in == '%' && c.in[1] != '%' ? compile_letter(&c) : compile_text(&c)))
			return false;
	return true;
}

bool
format_compile(struct format *f, const char *spec, char *why, size_t size)
{
	return compile(f, spec, NULL, why, size);
}

bool
format_compile_label(struct format *f, const char *spec, const char *placeholder, char *why, size_t size)
{
	if (!compile(f, spec, placeholder, why, size))
		return false;
	for (const struct format_piece *p = f->pieces; p < f->pieces + f->npieces; p++)
		if (p->text == NULL ? p->letter != NULL && p->letter->get == NULL :
		    memchr(p->text, '\n', p->len) != NULL || memchr(p->text, '\0', p->len) != NULL) {
			strlcpy(why, "a prefix cannot have \\n, \\0 or %y", size);
			return false;
		}
	return true;
}

void
format_free(struct format *f)
{
	for (size_t i = 0; i < f->npieces; i++) {
		if (f->pieces[i].nested != NULL)
			selector_free(f->pieces[i].nested);
		free(f->pieces[i].nested);
		if (f->pieces[i].path != NULL)
			selector_free(f->pieces[i].path);
		free(f->pieces[i].path);
	}
	free(f->pieces);
	free(f->text);
	rmq_buffer_free(&f->json);
	*f = (struct format){ 0 };
}

void
format_report(const struct format *format)
{
	for (size_t i = 0; i < format->npieces; i++)
		if (format->pieces[i].path != NULL)
			selector_report(format->pieces[i].path);
}

static bool
has_value(struct format *f, const struct format_piece *p, const struct received *r)
{
	struct rmq_bytes text = { 0 };

	if (r == NULL || (p->letter->get != get_field && p->letter->get != get_age))
		return true;
	return p->letter->get(f, p, r, &text) && text.data != NULL;
}

bool
format_is_only_text(const char *spec, const struct received *r)
{
	struct format f;
	char why[64];
	bool only_text = format_compile(&f, spec, why, sizeof why);

	for (size_t i = 0; only_text && i < f.npieces; i++)
		only_text = f.pieces[i].letter == NULL || !has_value(&f, &f.pieces[i], r);
	format_free(&f);
	return only_text;
}

static void
pad(struct output *out, size_t n)
{
	static const char blanks[] = "                ";

	for (size_t len; n > 0; n -= len) {
		len = n < sizeof blanks - 1 ? n : sizeof blanks - 1;
		output_add(out, blanks, len);
	}
}

/* Blanks that are missing: each character of UTF-8 takes one place. */
static size_t
missing(const struct format_piece *p, struct rmq_bytes text)
{
	const unsigned char *s = text.data;
	size_t left = p->width;

	for (size_t i = 0; i < text.len && left > 0; i++)
		left -= (s[i] & 0xc0) != 0x80;
	return left;
}

static void
put(struct format *f, const struct format_piece *p, const struct received *r, struct output *out)
{
	struct rmq_bytes text = { 0 };
	size_t blanks;

	if (p->letter->get == NULL) {
		syslog_put(r, out);
		return;
	}
	if (!p->letter->get(f, p, r, &text)) {
		output_fail(out, ENOMEM);
		text.len = 0;
	}
	blanks = missing(p, text);
	pad(out, p->left ? 0 : blanks);
	if (p->letter->get == get_body)
		output_lend(out, text.data, text.len);
	else if (p->letter->get == get_envelope && text.len > 0 && !out->escape)
		output_give(out, &f->json);
	else if (p->letter->get == get_envelope || p->letter->get == get_headers)
		terminal_show_json(out, text);
	else
		output_show(out, text.data, text.len);
	pad(out, p->left ? blanks : 0);
	f->json.len = 0;
	if (f->json.size > SPARE)
		rmq_buffer_free(&f->json);
}

int
format_last_byte(const struct format *format)
{
	const struct format_piece *last = format->npieces > 0 ? &format->pieces[format->npieces - 1] : NULL;

	return last != NULL && last->letter == NULL && last->len > 0 ? (unsigned char)last->text[last->len - 1] : -1;
}

void
format_put(struct format *f, const struct received *r, struct output *out)
{
	const struct format_piece *p = f->pieces;
	const struct format_piece *end = p + f->npieces;

	for (; p < end; p++)
		if (p->letter == NULL)
			output_add(out, p->text, p->len);
		else
			put(f, p, r, out);
}

bool
format_put_lines(struct format *f, const struct received *r, const char *tag, struct output *out)
{
	bool ended = false;

	for (const struct format_piece *p = f->pieces; p < f->pieces + f->npieces; p++) {
		struct rmq_bytes text = p->letter == NULL ? (struct rmq_bytes){ p->len, p->text } : r->delivery->body;
		const char *line = text.data, *newline;

		if (p->letter != NULL &&
		    (p->letter->get != get_body || (p->width > 0 && !rmq_bytes_contain(text, "\n")))) {
			output_add(out, tag, ended ? strlen(tag) : 0);
			put(f, p, r, out);
			ended = false;
			continue;
		}
		for (size_t len; text.len > 0; line += len + ended, text.len -= len + ended) {
			output_add(out, tag, ended ? strlen(tag) : 0);
			ended = (newline = memchr(line, '\n', text.len)) != NULL;
			len = ended ? (size_t)(newline - line) : text.len;
			(p->letter == NULL ? output_add : output_show)(out, line, len);
			output_add(out, "\n", ended);
		}
	}
	return ended;
}

static bool
add_to_label(const struct format_piece *p, struct rmq_bytes text, bool terminal, struct rmq_buffer *label)
{
	size_t len = text.len < MAX_LABEL_VALUE ? text.len : MAX_LABEL_VALUE;
	char *safe = escape_for(terminal, text.data, len), value[10 * WIDEST + 4 * MAX_LABEL_VALUE + sizeof "..."];
	int blanks;

	if (safe == NULL)
		return false;
	blanks = (int)missing(p, rmq_bytes(safe));
	snprintf(value, sizeof value, "%*s%s%s%*s", p->left ? 0 : blanks, "", safe, len < text.len ? "..." : "",
	    p->left ? blanks : 0, "");
	free(safe);
	return rmq_buffer_add(label, value, strlen(value));
}

bool
format_label(struct format *f, const struct received *r, bool terminal, struct rmq_buffer *label)
{
	bool ok = true;

	for (const struct format_piece *p = f->pieces; ok && p < f->pieces + f->npieces; p++) {
		struct rmq_bytes text = { 0 };

		ok = p->letter == NULL ? rmq_buffer_add(label, p->text, p->len) :
		    p->letter->get(f, p, r, &text) && add_to_label(p, text, terminal, label);
		rmq_buffer_free(&f->json);
	}
	return ok;
}
