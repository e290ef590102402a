/* SPDX-License-Identifier: MIT */
/* Tells the contents of a certificate or key from the name of its file. */

#include <ctype.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>

#include <rmq.h>

bool
rmq_tls_file_is_base64(const char *value)
{
	for (const unsigned char *c = (const unsigned char *)value; *c != '\0'; c++)
		if (!isalnum(*c) && !isspace(*c) && strchr("+/=", *c) == NULL)
			return false;
	return strlen(value) >= RMQ_BASE64_MIN && value[0] != '/' && access(value, R_OK) == -1;
}

bool
rmq_tls_file_check(const char *value, struct rmq_error *error)
{
	if (value == NULL)
		return true;
	if (strstr(value, RMQ_PEM_BEGIN) != NULL)
		return rmq_fail(error, RMQ_CONFIG, 0, RMQ_PEM_NEEDS_NAME);
	if (rmq_tls_file_is_base64(value))
		return rmq_fail(error, RMQ_CONFIG, 0, "cannot open %.*s...: %s; " RMQ_PEM_NEEDS_NAME, RMQ_BASE64_SHOWN,
		    value, strerror(errno));
	return true;
}
