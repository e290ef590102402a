/* SPDX-License-Identifier: MIT */
/* See name.h. */

#include <string.h>

#include <rmq.h>

#include "message/name.h"
#include "tool/encoding.h"
#include "tool/hint.h"
#include "tool/tool.h"

static void
warn_of_invisible_bytes(const char *name, size_t len, bool stripped)
{
	static bool warned;
	int visible = (int)encoding_line_length(name, len);

	if (warned || len == 0)
		return;
	if (stripped && strchr("\r\n", name[len - 1]) != NULL)
		tool_warn("warning: '%.*s' is followed by a carriage return or newline, which the broker removes, so "
		    "'%.*s' is used; check for Windows line endings", visible, name, visible, name);
	else if (name[len - 1] == '\r' || name[len - 1] == '\n')
		tool_warn("warning: '%.*s' is followed by a carriage return or newline, which counts as part of "
		    "the name; check for Windows line endings", visible, name);
	else if (encoding_bom_length(name, len) > 0)
		tool_warn("warning: '%.*s' starts with a byte order mark (BOM), which counts as part of the name",
		    (int)len, name);
	else
		return;
	warned = true;
}

/* Other tools go through the management API, which has this name for it. */
static void
warn_of_default_exchange(const char *name, size_t len)
{
	static const char alias[] = "amq.default";
	static bool warned;

	if (warned || len != strlen(alias) || memcmp(name, alias, len) != 0)
		return;
	tool_warn("warning: in AMQP the default exchange is not named '%s'; use an empty name, or give only the "
	    "queue", alias);
	warned = true;
}

const char *
name_wrong(const char *name, size_t len)
{
	if (len > NAME_BYTES)
		return "too long: at most 255 bytes";
	warn_of_invisible_bytes(name, len, false);
	warn_of_default_exchange(name, len);
	return rmq_utf8((struct rmq_bytes){ len, name }) ? NULL : "not UTF-8";
}

void
name_check(const char *what, const char *name)
{
	const char *wrong = name_wrong(name, strlen(name));

	if (wrong != NULL)
		tool_usage("%s: %s", what, wrong);
}

const char *
name_set(const struct opt *o, char *arg)
{
	const char *wrong = name_wrong(arg, strlen(arg));

	return wrong != NULL ? wrong : opt_string(o, arg);
}

void
name_warn_stripped(const char *name)
{
	warn_of_invisible_bytes(name, strlen(name), true);
}

bool
name_has_line_break(const char *name)
{
	return strpbrk(name, "\r\n") != NULL;
}

void
name_strip(char *name)
{
	char *to = name;

	for (const char *from = name; *from != '\0'; from++)
		if (*from != '\r' && *from != '\n')
			*to++ = *from;
	*to = '\0';
}

const char *
name_set_stripped(const struct opt *o, char *arg)
{
	name_warn_stripped(arg);
	return name_set(o, arg);
}

void
name_warn_of_list(const char *queue, const char *advice)
{
	if (strchr(queue, ',') != NULL)
		HINT_ONCE("warning: '%s' is the name of one queue, not a list%s", queue, advice);
}

const char *
name_add(const struct opt *o, char *arg)
{
	const char *wrong = name_wrong(arg, strlen(arg));

	if (wrong == NULL && strcmp(o->name, "queue") == 0)
		name_warn_of_list(arg, "; repeat -q for several");
	return wrong != NULL ? wrong : opt_strings(o, arg);
}
