/* SPDX-License-Identifier: MIT */
/* See token.h.  https://www.rfc-editor.org/rfc/rfc7519 */

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <rmq.h>

#include "connect/token.h"

/* The value of a digit of base64url, RFC 4648 section 5; -1: it is none. */
static int
digit(char c)
{
	static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
	const char *found = c != '\0' ? strchr(digits, c) : NULL;

	return found != NULL ? (int)(found - digits) : -1;
}

/* Into as much room as the text has; false: it is something else. */
static bool
decode(const char *text, size_t len, char *to, size_t *n)
{
	unsigned bits = 0, held = 0;
	int value;

	for (*n = 0; len > 0; text++, len--) {
		if ((value = digit(*text)) == -1)
			return false;
		held = held << 6 | (unsigned)value;
		bits += 6;
		if (bits >= 8) {
			bits -= 8;
			to[(*n)++] = (char)(held >> bits & 0xff);
		}
	}
	return true;
}

/* Between the first and the second of two points. */
static json_t *
claims_of(const char *token)
{
	const char *begin = strchr(token, '.'), *end = begin != NULL ? strchr(begin + 1, '.') : NULL;
	json_t *claims = NULL;
	size_t size, n;
	char *text;

	if (end == NULL || strchr(end + 1, '.') != NULL)
		return NULL;
	size = (size_t)(end - begin);
	if ((text = calloc(1, size)) == NULL)
		return NULL;
	if (decode(begin + 1, size - 1, text, &n))
		claims = json_loadb(text, n, 0, NULL);
	explicit_bzero(text, size);
	free(text);
	return claims;
}

int64_t
token_end(const char *password)
{
	json_t *claims = claims_of(password), *exp = json_object_get(claims, "exp");
	double end = json_is_number(exp) ? json_number_value(exp) : -1;
	struct timespec now;
	int64_t left;

	json_decref(claims);
	if (end < 0 || end > 1e12)
		return -1;
	clock_gettime(CLOCK_REALTIME, &now);
	left = (int64_t)(end * 1000) - (now.tv_sec * INT64_C(1000) + now.tv_nsec / 1000000);
	return rmq_now() + left > 0 ? rmq_now() + left : 0;
}
