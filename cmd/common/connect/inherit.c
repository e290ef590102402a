/* SPDX-License-Identifier: MIT */
/* See inherit.h.  AMQP_URL_OPTIONS holds the fields below, separated by tabs; an empty field is an absent option. */

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/inherit.h"
#include "connect/urls.h"
#include "tool/tool.h"

enum { HASH, INSECURE, TLS_CA, TLS_CERT, TLS_KEY, PASSWORD_FILE, DIRECTORY, PASSWORD_COMMAND, FIELDS };

const char inherit_variable[] = "AMQP_URL_OPTIONS";
const char inherit_context_variable[] = "AMQP_URL_CONTEXT";
const char inherit_defaults_variable[] = "AMQP_URL_DEFAULTS";

static void
unset_if_unchanged(const char *name, uint64_t hash)
{
	char *value = getenv(name);

	if (value != NULL && rmq_hash(0, rmq_bytes(value)) == hash) {
		urls_hide_in_text(value);
		unsetenv(name);
	}
}

void
inherit_drop_defaults(void)
{
	char *hashes = getenv(inherit_defaults_variable);

	if (hashes == NULL || (urls_context() == NULL && urls_first_set(urls_variables + 1) == NULL))
		return;
	unset_if_unchanged(urls_variables[0], strtoull(hashes, &hashes, 16));
	unset_if_unchanged(urls_management_variable, strtoull(hashes, NULL, 16));
}

/* A key in base64 stays as it is, so that the child too knows not to show it. */
static void
put_path(FILE *out, const char *directory, const char *path)
{
	if (path != NULL && *path != '/' && !rmq_tls_file_is_base64(path))
		fprintf(out, "%s/", directory);
	fprintf(out, "%s\t", path != NULL ? path : "");
}

/* Paths are made absolute, because the child command may change its directory. */
char *
inherit_format(const char *url, const struct overrides *o, const struct password_from *from)
{
	char directory[PATH_MAX], *value = NULL;
	size_t len;
	FILE *out;

	if (from == NULL && o->tls_ca == NULL && o->tls_cert == NULL && o->tls_key == NULL && !o->insecure)
		return NULL;
	if (getcwd(directory, sizeof directory) == NULL)
		strlcpy(directory, ".", sizeof directory);
	if ((out = open_memstream(&value, &len)) != NULL) {
		fprintf(out, "%" PRIx64 "\t%s\t", rmq_hash(0, rmq_bytes(url)), o->insecure ? "insecure" : "");
		put_path(out, directory, o->tls_ca);
		put_path(out, directory, o->tls_cert);
		put_path(out, directory, o->tls_key);
		put_path(out, directory, from != NULL && from->source == PASSWORD_OF_FILE ? from->name : NULL);
		fprintf(out, "%s\t%s", from != NULL && from->directory != NULL ? from->directory : directory,
		    from != NULL && from->source == PASSWORD_OF_COMMAND ? from->name : "");
	}
	if (out == NULL || fclose(out) != 0)
		tool_fail(EX_OSERR, "cannot prepare the command's environment: out of memory");
	return value;
}

/* Splits the value at tabs, except within the last field.  The fields stay valid until the process exits. */
static bool
split(const char *value, const char *fields[FIELDS])
{
	static char *copy;
	char *rest;

	rest = copy = tool_allocated(strdup(value));
	for (int i = 0; i < FIELDS; i++) {
		if (rest == NULL)
			return false;
		fields[i] = i < FIELDS - 1 ? strsep(&rest, "\t") : rest;
		if (*fields[i] == '\0')
			fields[i] = NULL;
	}
	return true;
}

/* Inherits the TLS options that were not given.  A certificate and its key are inherited only as a pair. */
static void
apply_tls(const char *const fields[FIELDS], struct overrides *o)
{
	if (o->tls_ca == NULL) {
		o->tls_ca = fields[TLS_CA];
		o->insecure = o->insecure || fields[INSECURE] != NULL;
	}
	if (o->tls_cert == NULL && o->tls_key == NULL) {
		o->tls_cert = fields[TLS_CERT];
		o->tls_key = fields[TLS_KEY];
	}
}

bool
inherit_apply(const char *url, const struct rmq_uri *uri, struct overrides *o, struct password_from *from)
{
	const char *value = getenv(inherit_variable), *fields[FIELDS];

	if (value == NULL || strtoull(value, NULL, 16) != rmq_hash(0, rmq_bytes(url)) || !split(value, fields))
		return false;
	if (uri->tls || o->https)
		apply_tls(fields, o);
	if (from->source != PASSWORD_OF_URL || (o->username != NULL && strcmp(o->username, uri->user) != 0))
		return false;
	if (fields[PASSWORD_FILE] != NULL)
		*from = (struct password_from){ PASSWORD_OF_FILE, fields[PASSWORD_FILE] };
	else if (fields[PASSWORD_COMMAND] != NULL)
		*from = (struct password_from){ PASSWORD_OF_COMMAND, fields[PASSWORD_COMMAND], fields[DIRECTORY] };
	return from->source != PASSWORD_OF_URL;
}
