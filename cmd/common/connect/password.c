/* SPDX-License-Identifier: MIT */
/* See password.h. */

#include <errno.h>
#include <readpassphrase.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "connect/password.h"
#include "connect/private.h"
#include "tool/encoding.h"
#include "tool/escape.h"
#include "tool/tool.h"

/* What makes this no password, or NULL. */
static const char *
mistake(const char *text, size_t len)
{
	if (len == 0)
		return "it is empty";
	if (len > PASSWORD_LONGEST)
		return "it is longer than 65536 bytes";
	if (memchr(text, '\0', len) != NULL)
		return "it has a NUL byte, as UTF-16 text does";
	if (memchr(text, '\n', len) != NULL || memchr(text, '\r', len) != NULL)
		return "it has more than one line";
	return NULL;
}

/* The length without the final line end and any blank lines after it. */
static size_t
without_final_lines(const char *text, size_t len)
{
	for (size_t i = len; i > 0; i--)
		if (text[i - 1] == '\n' || text[i - 1] == '\r')
			len = i - 1;
		else if (text[i - 1] != ' ' && text[i - 1] != '\t')
			break;
	return len;
}

char *
password_take(char *text, size_t len, const char **wrong)
{
	size_t start = encoding_bom_length(text, len), end = without_final_lines(text, len);
	char *copy = NULL;

	if ((*wrong = encoding_problem(text, len)) == NULL && (*wrong = mistake(text + start, end - start)) == NULL &&
	    (copy = strndup(text + start, end - start)) == NULL)
		*wrong = "out of memory";
	explicit_bzero(text, len);
	return copy;
}

char *
password_from_file(const char *path, int64_t ms, struct rmq_error *e)
{
	static char text[PASSWORD_LONGEST + 6];		/* a BOM, CRLF, and one too many */
	char *password = NULL;
	const char *wrong;
	ssize_t n = private_read(path, text, sizeof text, ms, &wrong);

	if (n >= 0)
		password = password_take(text, (size_t)n, &wrong);
	else if (strcmp(wrong, PRIVATE_OTHER_OWNER) == 0)
		wrong = PRIVATE_OTHER_OWNER "; if you trust that user, use --password-command 'cat FILE'";
	if (password == NULL)
		rmq_fail(e, RMQ_CONFIG, 0, "cannot read password file '%s': %s", path, wrong);
	return password;
}

void
password_warn(const char *password)
{
	size_t len = strlen(password);

	if (len > 0 && ((unsigned char)password[0] <= ' ' || (unsigned char)password[len - 1] <= ' '))
		tool_warn("warning: the password begins or ends with a blank or control character");
	else if (!rmq_utf8(rmq_bytes(password)))
		tool_warn("warning: the password is not UTF-8");
}

char *
password_ask(const char *user)
{
	char prompt[1100], text[8192], *copy, *safe = escape(user, strlen(user));

	snprintf(prompt, sizeof prompt, "Password for %s: ", safe != NULL ? safe : "?");
	free(safe);
	if (readpassphrase(prompt, text, sizeof text, RPP_REQUIRE_TTY) == NULL)
		tool_fail(EX_CONFIG, "cannot ask for the password: %s", strerror(errno));
	copy = strdup(text);
	explicit_bzero(text, sizeof text);
	if (copy == NULL)
		tool_fail(EX_OSERR, "cannot keep the password: out of memory");
	return copy;
}
