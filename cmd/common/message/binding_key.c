/* SPDX-License-Identifier: MIT */
/* See binding_key.h. */

#include <string.h>

#include "message/binding_key.h"
#include "tool/tool.h"

bool
binding_key_is_glob(const char *key)
{
	for (const char *at = key; (at = strpbrk(at, "*#")) != NULL; at++)
		if ((at > key && at[-1] != '.') || (at[1] != '\0' && at[1] != '.'))
			return true;
	return false;
}

static const char *
find_mistake(const char *key, const char *type)
{
	if (strpbrk(key, ", \t") != NULL)
		return "it is one key, not a list; give each key separately";
	if (type != NULL && strcmp(type, "direct") == 0 && strpbrk(key, BINDING_KEY_WILDCARDS) != NULL)
		return "a direct exchange has no wildcards";
	if (type != NULL && strcmp(type, "topic") == 0 && (binding_key_is_glob(key) || strpbrk(key, "+>") != NULL))
		return "only * and # are wildcards, and only as whole words, as in order.*";
	return NULL;
}

void
binding_key_warn(const char *const *keys, size_t count, const char *type)
{
	const char *mistake = NULL;

	for (size_t i = 0; i < count && mistake == NULL && tool_has_terminal(); i++)
		if ((mistake = find_mistake(keys[i], type)) != NULL)
			tool_warn("warning: routing key '%s' is literal: %s", keys[i], mistake);
}
