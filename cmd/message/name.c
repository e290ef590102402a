/* SPDX-License-Identifier: MIT */
/* See name.h. */

#include <string.h>

#include <rmq.h>

#include "message/name.h"
#include "tool/encoding.h"
#include "tool/tool.h"

const char *
name_wrong(const char *name, size_t len)
{
	if (len > NAME_BYTES)
		return "too long: at most 255 bytes";
	/* Brokers strip a CR from the name in a declaration, but not from a routing key. */
	if (len > 0 && (name[len - 1] == '\r' || name[len - 1] == '\n'))
		return "ends with a carriage return or newline; check for Windows line endings";
	if (encoding_bom_length(name, len) > 0)
		return "starts with a byte order mark (BOM)";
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

const char *
name_add(const struct opt *o, char *arg)
{
	const char *wrong = name_wrong(arg, strlen(arg));

	return wrong != NULL ? wrong : opt_strings(o, arg);
}
