/* SPDX-License-Identifier: MIT */
/* See definitions.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <rmq_probe.h>

#include "management/text.h"
#include "message/xmatch.h"
#include "sandbox/definitions.h"
#include "tool/compression.h"
#include "tool/encoding.h"
#include "tool/tool.h"

#define DURABLE "{\"durable\":true,\"auto_delete\":false}"

enum { MAX_MIB = 32, MAX_BYTES = MAX_MIB << 20 };
enum { EXCHANGES, QUEUES, BINDINGS, POLICIES, KINDS };

/* We check required members, as the broker would store a nameless queue and then fail to delete the virtual host. */
static const struct kind {
	const char *list, *required[4], *defaults;
} kinds[KINDS] = {
	{ "exchanges", { "name", "type" }, DURABLE },
	{ "queues", { "name" }, DURABLE },
	{ "bindings", { "source", "destination", "destination_type" }, "{\"routing_key\":\"\"}" },
	{ "policies", { "name", "pattern" }, "{}" },
};

static json_t *
parse_file(const char *path)
{
	bool is_stdin = strcmp(path, "-") == 0;
	FILE *file = is_stdin ? stdin : fopen(path, "r");
	char *text = text_check(malloc(MAX_BYTES + 1));
	size_t len = file != NULL ? fread(text, 1, MAX_BYTES + 1, file) : 0, bom = encoding_bom_length(text, len);
	json_error_t syntax;
	json_t *root;

	if (file == NULL || ferror(file))
		tool_fail(errno == ENOMEM ? EX_OSERR : EX_NOINPUT, CANNOT_LOAD "%s", path, strerror(errno));
	if (!is_stdin)
		fclose(file);
	if (compression_problem(text, len) != NULL)
		tool_fail(EX_DATAERR, CANNOT_LOAD "%s", path, compression_problem(text, len));
	if (len > MAX_BYTES)
		tool_fail(EX_DATAERR, CANNOT_LOAD "it is larger than %d MiB; export one virtual host", path, MAX_MIB);
	if (encoding_problem(text, len) != NULL)
		tool_fail(EX_DATAERR, CANNOT_LOAD "%s", path, encoding_problem(text, len));
	if ((root = text_parse(text + bom, len - bom, JSON_REJECT_DUPLICATES, &syntax)) == NULL) {
		char *quote = strstr(syntax.text, " near '");	/* the quoted input may show a password hash */

		if (quote != NULL)
			*quote = '\0';
		tool_fail(EX_DATAERR, CANNOT_LOAD "invalid JSON in line %d, column %d: %s", path, syntax.line,
		    syntax.column, syntax.text);
	}
	free(text);
	return root;
}

static void
check_shape(const char *path, const json_t *root)
{
	const json_t *list, *entry;
	bool found = false;
	size_t i;

	for (const struct kind *kind = kinds; kind < kinds + KINDS; kind++) {
		if ((list = json_object_get(root, kind->list)) != NULL && !json_is_array(list))
			tool_fail(EX_DATAERR, CANNOT_LOAD "\"%s\" is not a list", path, kind->list);
		found = found || list != NULL;
		json_array_foreach(list, i, entry)
			for (const char *const *member = kind->required; *member != NULL; member++)
				if (!json_is_string(json_object_get(entry, *member)))
					tool_fail(EX_DATAERR, CANNOT_LOAD "entry %zu of \"%s\" lacks the string \"%s\"",
					    path, i + 1, kind->list, *member);
	}
	if (!found)
		tool_fail(EX_DATAERR, CANNOT_LOAD "it is not an export of RabbitMQ, since it has no list of exchanges, "
		    "queues, bindings or policies", path);
}

static bool
is_predeclared(const char *exchange)
{
	return *exchange == '\0' || rmq_predefined_exchange(exchange).in_every_vhost;
}

/* Returns a name in the entry, such as amq.gen-1 or amq.rabbitmq.log, that no import can create; or NULL. */
static const char *
reserved_name(const struct kind *kind, const json_t *entry)
{
	for (const char *const *member = kind->required; *member != NULL && kind != &kinds[POLICIES]; member++) {
		const char *name = text_member(entry, *member);

		if (strncmp(name, "amq.", strlen("amq.")) == 0 && !is_predeclared(name))
			return name;
	}
	return NULL;
}

/* An entry without a "vhost" member matches, since an export of a single virtual host may leave that out. */
static bool
is_in_vhost(const json_t *entry, const char *vhost)
{
	return *text_member(entry, "vhost") == '\0' || strcmp(text_member(entry, "vhost"), vhost) == 0;
}

/* Picks the exported virtual host to load: `ours' or the only one.  The result points into `root' or is `ours'. */
static const char *
choose_vhost(const char *path, const json_t *root, const char *ours, bool is_named)
{
	json_t *used = text_check(json_object()), *listed = json_object_get(root, "vhosts"), *entry;
	const char *chosen = json_array_size(listed) == 1 ? text_member(json_array_get(listed, 0), "name") : ours;
	size_t i;

	for (const struct kind *kind = kinds; kind < kinds + KINDS; kind++)
		json_array_foreach(json_object_get(root, kind->list), i, entry)
			if (*text_member(entry, "vhost") != '\0' && reserved_name(kind, entry) == NULL)
				text_set(used, chosen = text_member(entry, "vhost"), json_true());
	if (json_object_size(used) > 1) {
		bool has_ours = json_object_del(used, ours) == 0;
		struct text names;

		text_open(&names);
		json_object_foreach(used, chosen, entry)
			fprintf(names.out, " '%s'", chosen);
		text_close(&names);
		if (!has_ours)
			tool_fail(EX_DATAERR, CANNOT_LOAD "it has several virtual hosts; choose one with --vhost:%s",
			    path, names.data);
		if (!is_named)
			tool_warn("took virtual host '%s' of '%s'; --vhost chooses another:%s", ours, path, names.data);
		free(names.data);
		chosen = ours;
	}
	json_decref(used);
	return chosen;
}

static json_t *
select_entries(const struct kind *kind, const json_t *root, const char *vhost)
{
	json_t *list = text_check(json_array()), *entry;
	json_t *defaults = text_parse(kind->defaults, strlen(kind->defaults), 0, NULL);
	const char *reserved = NULL;
	size_t i;

	json_array_foreach(json_object_get(root, kind->list), i, entry)
		if (is_in_vhost(entry, vhost) && reserved_name(kind, entry) != NULL)
			reserved = reserved_name(kind, entry);
		else if (is_in_vhost(entry, vhost))
			text_append(list, json_object_update_missing(entry, defaults) == 0 ? json_copy(entry) : NULL);
	json_array_foreach(list, i, entry)
		json_object_del(entry, "vhost");
	if (reserved != NULL && kind != &kinds[EXCHANGES])
		tool_warn("left out the %s with names that only the broker can create, such as '%s'", kind->list,
		    reserved);
	json_decref(defaults);
	return list;
}

json_t *
definitions_names(const json_t *export, const char *list)
{
	json_t *names = text_check(json_object()), *entry;
	size_t i;

	json_array_foreach(json_object_get(export, list), i, entry)
		text_set(names, text_member(entry, "name"), json_incref(entry));
	return names;
}

[[noreturn]] static void
fail_undefined(const char *path, const json_t *binding, const char *type, const char *name, bool is_exported)
{
	json_t *entry = text_check(json_pack("{s:s, s:s, s:b}", "name", name, "type", "TYPE", "internal", true));
	struct text advice;

	text_open(&advice);
	if (is_exported && strcmp(type, "exchange") == 0) {
		fputs("; exports omit internal exchanges, so add it to \"exchanges\" with its type: ", advice.out);
		json_dumpf(entry, advice.out, 0);
	}
	json_decref(entry);
	tool_fail(EX_CONFIG, CANNOT_LOAD "it binds '%s' to '%s', but does not define the %s '%s'%s", path,
	    text_member(binding, "destination"), text_member(binding, "source"), type, name, text_close(&advice));
}

/* Returns true, after a warning, if the binding is to a headers exchange that ignores one of its headers. */
static bool
warn_ignored_header(const json_t *binding, const json_t *exchanges)
{
	json_t *arguments = json_object_get(binding, "arguments"), *value;
	const char *from = text_member(binding, "source"), *mode = text_member(arguments, "x-match"), *name;

	if (xmatch_is_predefined(from) || strcmp(text_member(json_object_get(exchanges, from), "type"), "headers") == 0)
		json_object_foreach(arguments, name, value)
			if (xmatch_ignores(rmq_bytes(mode), rmq_bytes(name))) {
				xmatch_warn(from, rmq_bytes(mode), rmq_bytes(name), "x-match");
				return true;
			}
	return false;
}

/*
 * Exits if a binding names an exchange or queue that is not defined; RabbitMQ 3.10 would skip it silently.  In a file
 * that a broker exported, an undefined queue was an exclusive one, so its bindings are removed instead.
 */
static void
check_bindings(struct definitions *d, bool is_exported)
{
	json_t *exchanges = definitions_names(d->lists, "exchanges"), *queues = definitions_names(d->lists, "queues");
	json_t *kept = text_check(json_array()), *binding;
	const char *exclusive = NULL;
	bool warned = false;
	size_t i;

	json_array_foreach(json_object_get(d->lists, "bindings"), i, binding) {
		const char *from = text_member(binding, "source"), *to = text_member(binding, "destination");
		const char *type = text_member(binding, "destination_type");
		bool has_source = json_object_get(exchanges, from) != NULL || is_predeclared(from);
		bool has_destination = strcmp(type, "queue") == 0 ? json_object_get(queues, to) != NULL :
		    strcmp(type, "exchange") == 0 && (json_object_get(exchanges, to) != NULL || is_predeclared(to));

		if (is_exported && !has_destination && strcmp(type, "queue") == 0)
			exclusive = to;
		else if (!has_source)
			fail_undefined(d->path, binding, "exchange", from, is_exported);
		else if (!has_destination)
			fail_undefined(d->path, binding, type, to, is_exported);
		else
			text_append(kept, json_incref(binding));
	}
	if (exclusive != NULL)
		tool_warn("left out the bindings of undefined queues, such as '%s'; exports omit exclusive queues",
		    exclusive);
	json_array_foreach(kept, i, binding)
		warned = warned || warn_ignored_header(binding, exchanges);
	text_set(d->lists, "bindings", kept);
	json_decref(exchanges);
	json_decref(queues);
}

/*
 * Returns the default queue type, or NULL.  An export of a single virtual host has that setting at its top level.
 * Exits for an unknown type, which RabbitMQ 4.0 would answer with a bare HTTP 500.
 */
static json_t *
find_queue_type(const char *path, const json_t *root, const char *vhost)
{
	const json_t *settings = root, *entry;
	const char *type;
	size_t i;

	json_array_foreach(json_object_get(root, "vhosts"), i, entry)
		if (strcmp(text_member(entry, "name"), vhost) == 0)
			settings = entry;
	if (*(type = text_member(settings, "default_queue_type")) == '\0')
		type = text_member(json_object_get(settings, "metadata"), "default_queue_type");
	if (*type == '\0' || strcmp(type, "undefined") == 0)
		return NULL;
	if (strcmp(type, "classic") != 0 && strcmp(type, "quorum") != 0 && strcmp(type, "stream") != 0)
		tool_fail(EX_CONFIG, CANNOT_LOAD "the default queue type '%s' is not classic, quorum or stream", path,
		    type);
	return text_check(json_string(type));
}

struct definitions
definitions_read(const char *path, const char *vhost, bool is_named)
{
	struct definitions d = { .path = path };
	json_t *root = parse_file(path), *entry;
	size_t i, parameters = 0;

	check_shape(path, root);
	vhost = choose_vhost(path, root, vhost, is_named);
	d.lists = text_check(json_object());
	for (const struct kind *kind = kinds; kind < kinds + KINDS; kind++)
		text_set(d.lists, kind->list, select_entries(kind, root, vhost));
	check_bindings(&d, *text_member(root, "rabbit_version") != '\0' ||
	    *text_member(root, "rabbitmq_version") != '\0');
	d.queue_type = find_queue_type(path, root, vhost);
	json_array_foreach(json_object_get(root, "parameters"), i, entry)
		parameters += is_in_vhost(entry, vhost);
	if (parameters > 0)
		tool_warn("left out the parameters in '%s' (shovels, federation upstreams, limits, operator policies)",
		    path);
	json_decref(root);
	return d;
}

void
definitions_free(struct definitions *definitions)
{
	json_decref(definitions->lists);
	json_decref(definitions->queue_type);
}
