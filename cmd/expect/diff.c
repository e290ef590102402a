/* SPDX-License-Identifier: MIT */
/* See diff.h. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "expect/diff.h"
#include "tool/escape.h"

enum {
	MOST_LINES = 10,
	MOST_BYTES = 160,	/* of a line */
	LEAD = 40		/* of these, before the first difference */
};

struct diff_part {
	FILE		*to;
	char		 sign;		/* '-', '+' or ' ' */
	const char	*name;
	size_t		 line;		/* the number of the first one; 0: there is only one */
	size_t		 from;		/* where to begin in it */
};

static void
skip(struct rmq_bytes *text, size_t n)
{
	text->data = (const char *)text->data + n;
	text->len -= n;
}

/* With its newline. */
static struct rmq_bytes
first_line(struct rmq_bytes text)
{
	const char *end = text.len > 0 ? memchr(text.data, '\n', text.len) : NULL;

	return (struct rmq_bytes){ end != NULL ? (size_t)(end + 1 - (const char *)text.data) : text.len, text.data };
}

static size_t
same_beginning(struct rmq_bytes a, struct rmq_bytes b)
{
	const char *p = a.data, *q = b.data;
	size_t n = 0;

	while (n < a.len && n < b.len && p[n] == q[n])
		n++;
	return n;
}

/* Whole lines that both begin with are left out; how many. */
static size_t
skip_same_lines(struct rmq_bytes *a, struct rmq_bytes *b)
{
	struct rmq_bytes line = first_line(*a);
	size_t n = 0;

	for (; line.len > 0 && first_line(*b).len == line.len && same_beginning(line, *b) == line.len; n++) {
		skip(a, line.len);
		skip(b, line.len);
		line = first_line(*a);
	}
	return n;
}

/* Do the last n bytes begin a line? */
static bool
begin_line(struct rmq_bytes text, size_t n)
{
	return n == text.len || ((const char *)text.data)[text.len - n - 1] == '\n';
}

/* And those that both end with. */
static void
cut_same_lines(struct rmq_bytes *a, struct rmq_bytes *b)
{
	const char *p = a->data, *q = b->data;
	size_t n = 0, whole = 0;

	for (; n < a->len && n < b->len && p[a->len - n - 1] == q[b->len - n - 1]; n++)
		if (begin_line(*a, n) && begin_line(*b, n))
			whole = n;
	if (begin_line(*a, n) && begin_line(*b, n))
		whole = n;
	a->len -= whole;
	b->len -= whole;
}

/* Moves an offset back to the start of its UTF-8 sequence. */
static size_t
character_start(struct rmq_bytes line, size_t at)
{
	const unsigned char *bytes = line.data;

	for (int i = 0; i < 3 && at > 0 && at < line.len && (bytes[at] & 0xc0) == 0x80; i++)
		at--;
	return at;
}

static void
print_line(const struct diff_part *p, size_t number, struct rmq_bytes line, size_t from)
{
	bool cut = line.len - from > MOST_BYTES;
	size_t start = character_start(line, from), end = cut ? character_start(line, from + MOST_BYTES) : line.len;
	char *text = escape_for(false, (const char *)line.data + start, end - start);

	fprintf(p->to, "%c %s", p->sign, p->name);
	if (number > 0)
		fprintf(p->to, ":%zu", number);
	fprintf(p->to, ": %s%s%s\n", from > 0 ? "..." : "", text != NULL ? text : "", cut ? "..." : "");
	free(text);
}

static void
print(const struct diff_part *p, struct rmq_bytes text)
{
	struct rmq_bytes line = first_line(text);

	if (p->line == 0)
		print_line(p, 0, text, p->from);
	for (size_t i = 0; p->line > 0 && line.len > 0; i++) {
		if (i == MOST_LINES) {
			fprintf(p->to, "%c ...\n", p->sign);
			break;
		}
		print_line(p, p->line + i, line, i == 0 ? p->from : 0);
		skip(&text, line.len);
		line = first_line(text);
	}
}

static bool
has_lines(struct rmq_bytes text)
{
	return first_line(text).len < text.len;
}

void
diff_show(FILE *to, const char *name, struct rmq_bytes expected, struct rmq_bytes came)
{
	bool lines = has_lines(expected) || has_lines(came), both = expected.data != NULL && came.data != NULL;
	struct diff_part p = { to, '-', name, .line = lines };
	size_t same;

	if (both && lines) {
		p.line += skip_same_lines(&expected, &came);
		cut_same_lines(&expected, &came);
	}
	same = both ? same_beginning(first_line(expected), first_line(came)) : 0;
	p.from = same > LEAD && (expected.len > MOST_BYTES || came.len > MOST_BYTES) ? same - LEAD : 0;
	if (expected.data != NULL)
		print(&p, expected);
	p.sign = '+';
	if (came.data != NULL)
		print(&p, came);
}

void
diff_show_same(FILE *to, const char *name, struct rmq_bytes came)
{
	print(&(struct diff_part){ to, ' ', name, .line = has_lines(came) }, came);
}
