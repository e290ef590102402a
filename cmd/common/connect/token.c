/* SPDX-License-Identifier: MIT */
/* See token.h.  https://www.rfc-editor.org/rfc/rfc7519 */

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include <rmq.h>

#include "connect/token.h"
#include "tool/date.h"

/* A token has base64url without padding, RFC 4648 section 5.  `to' has room for `padded' bytes. */
static void
to_base64(const char *text, size_t len, char *to, size_t padded)
{
	memset(to, '=', padded);
	for (size_t i = 0; i < len; i++)
		to[i] = text[i] == '-' ? '+' : text[i] == '_' ? '/' : text[i];
}

/* Between the first and the second of two points. */
static json_t *
claims_of(const char *token)
{
	const char *begin = strchr(token, '.'), *end = begin != NULL ? strchr(begin + 1, '.') : NULL;
	json_t *claims = NULL;
	size_t len, padded, n;
	char *text;

	if (end == NULL || strchr(end + 1, '.') != NULL)
		return NULL;
	len = (size_t)(end - ++begin);
	padded = (len + 3) / 4 * 4;
	if ((text = calloc(2, padded + 1)) == NULL)
		return NULL;
	to_base64(begin, len, text, padded);
	if (rmq_base64_decode((struct rmq_bytes){ padded, text }, (uint8_t *)text + padded, &n))
		claims = json_loadb(text + padded, n, 0, NULL);
	explicit_bzero(text, 2 * padded);
	free(text);
	return claims;
}

int64_t
token_end(const char *password)
{
	json_t *claims = claims_of(password), *exp = json_object_get(claims, "exp");
	double end = json_is_number(exp) ? json_number_value(exp) : -1;
	int64_t left;

	json_decref(claims);
	if (end < 0 || end > 1e12)
		return -1;
	left = (int64_t)(end * 1000) - date_now_ms();
	return rmq_now() + left > 0 ? rmq_now() + left : 0;
}
