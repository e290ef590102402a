/* SPDX-License-Identifier: MIT */
/* Setters: from an argument's text to a value, or to what is wrong with it. */

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include <rmq_data.h>

#include "tool/opt.h"
#include "tool/quantity.h"
#include "tool/tool.h"

const char opt_no_memory[] = "out of memory";

typedef void formatter(int64_t value, char *text, size_t size);

const char *
opt_flag(const struct opt *o, char *arg)
{
	(void)arg;
	*(bool *)o->to = true;
	return NULL;
}

const char *
opt_unflag(const struct opt *o, char *arg)
{
	(void)arg;
	*(bool *)o->to = false;
	return NULL;
}

const char *
opt_value(const struct opt *o, char *arg)
{
	(void)arg;
	*(int *)o->to = (int)o->value;
	return NULL;
}

static char complaint[160];	/* what a setter says, if it has to be put together */

/* NULL: it is not. */
static const char *
too_long(const struct opt *o, const char *arg)
{
	if (o->max <= 0 || strlen(arg) <= (size_t)o->max)
		return NULL;
	snprintf(complaint, sizeof complaint, "too long: at most %jd bytes", (intmax_t)o->max);
	return complaint;
}

const char *
opt_string(const struct opt *o, char *arg)
{
	const char *wrong = too_long(o, arg);

	if (wrong == NULL)
		*(const char **)o->to = arg;
	return wrong;
}

const char *
opt_strings(const struct opt *o, char *arg)
{
	struct opt_list *list = o->to;
	const char **items, *wrong = too_long(o, arg);

	if (wrong != NULL)
		return wrong;
	items = reallocarray(list->items, list->count + 1, sizeof *items);
	if (items == NULL)
		return opt_no_memory;
	items[list->count++] = arg;
	list->items = items;
	return NULL;
}

static void
format_number(int64_t n, char *text, size_t size)
{
	snprintf(text, size, "%jd", (intmax_t)n);
}

/* "must be 1 to 65535", "must be 1s or more" */
static const char *
must_be_within(const struct opt *o, int64_t max, formatter *format)
{
	char least[32], most[32];

	format(o->min, least, sizeof least);
	format(max, most, sizeof most);
	if (max >= INT64_MAX / 2)
		snprintf(complaint, sizeof complaint, "must be %s or more", least);
	else
		snprintf(complaint, sizeof complaint, "must be %s to %s", least, most);
	return complaint;
}

/* Stores a number if it is within the entry's limits. */
static const char *
store(const struct opt *o, int64_t n, formatter *format)
{
	int64_t max = o->min == 0 && o->max == 0 ? INT64_MAX : o->max;

	if (n < o->min || n > max)
		return must_be_within(o, max, format);
	*(int64_t *)o->to = n;
	return NULL;
}

const char *
opt_number(const struct opt *o, char *arg)
{
	const char *wrong;
	int64_t n;

	if (arg == NULL)
		return store(o, o->value, format_number);
	n = strtonum(arg, INT64_MIN, INT64_MAX, &wrong);
	if (wrong == NULL)
		return store(o, n, format_number);
	return strcmp(wrong, "invalid") == 0 ? "not a whole number" : wrong;
}

static const char *
store_quantity(const struct opt *o, const char *arg, const char *(*parse)(const char *, int64_t *), formatter *format)
{
	int64_t n = o->value;
	const char *wrong = arg != NULL ? parse(arg, &n) : NULL;

	return wrong != NULL ? wrong : store(o, n, format);
}

const char *
opt_seconds(const struct opt *o, char *arg)
{
	return store_quantity(o, arg, quantity_duration, quantity_format_duration);
}

const char *
opt_ttl(const struct opt *o, char *arg)
{
	return store_quantity(o, arg, quantity_ttl, quantity_format_duration);
}

/* After an optional argument, "5 minutes" is message text. */
bool
opt_is_time(const char *word)
{
	int64_t ms;

	return strchr(word, ' ') == NULL && quantity_duration(word, &ms) == NULL;
}

const char *
opt_bytes(const struct opt *o, char *arg)
{
	return store_quantity(o, arg, quantity_size, quantity_format_size);
}

/* "must be fanout, direct or topic" */
static const char *
must_be(const char *const *choices)
{
	int i;

	strlcpy(complaint, "must be ", sizeof complaint);
	for (i = 0; choices[i] != NULL; i++) {
		if (i > 0)
			strlcat(complaint, choices[i + 1] == NULL ? " or " : ", ", sizeof complaint);
		strlcat(complaint, choices[i], sizeof complaint);
	}
	return complaint;
}

const char *
opt_choice(const struct opt *o, char *arg)
{
	const char *word = arg;
	bool yes;
	int i;

	if (arg == NULL) {
		*(int *)o->to = (int)o->value;
		return NULL;
	}
	if (rmq_parse_bool(arg, &yes))
		word = yes ? "yes" : "no";
	for (i = 0; o->choices[i] != NULL; i++)
		if (strcmp(word, o->choices[i]) == 0) {
			*(int *)o->to = i;
			return NULL;
		}
	return must_be(o->choices);
}

/* The byte that \n, \0 or \x1f stands for, or -1. */
static int
escaped(const char *s)
{
	static const char names[] = "nrt0\\", bytes[] = "\n\r\t\0\\";
	const char *name;

	if (s[0] == 'x' && isxdigit((unsigned char)s[1]) && isxdigit((unsigned char)s[2]) && s[3] == '\0')
		return (int)strtol(s + 1, NULL, 16);
	if (s[0] == '\0' || s[1] != '\0' || (name = strchr(names, s[0])) == NULL)
		return -1;
	return bytes[name - names];
}

const char *
opt_delimiter(const struct opt *o, char *arg)
{
	int byte = -1;

	if (arg[0] == '\\' && arg[1] != '\0')
		byte = escaped(arg + 1);
	else if (arg[0] != '\0' && arg[1] == '\0')
		byte = (unsigned char)arg[0];
	if (byte == -1)
		return "not one byte (a character, \\n, \\t, \\0 or \\xNN)";
	/* The shell turns an unquoted \t into t, and \0 into 0. */
	if (arg[1] == '\0' && byte < 0x80 && (isalpha(byte) || byte == '0'))
		tool_warn("warning: the delimiter is the character %c; put quotes around an escape such as '\\t', "
		    "or write '\\x%02x' to silence this", byte, (unsigned)byte);
	*(int *)o->to = byte;
	return NULL;
}
