/* SPDX-License-Identifier: MIT */
/* See vhost.h. */

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "connect/token.h"
#include "management/api.h"
#include "management/text.h"
#include "sandbox/vhost.h"
#include "tool/tool.h"

#define TAG		"rmq-sandbox"
#define NAME_FORMAT	TAG "-%Y%m%dT%H%M%SZ-"	/* the time has a fixed width, so names sort by age */

enum { RANDOM_DIGITS = 12, RANDOM_AT = VHOST_NAME_SIZE - 1 - RANDOM_DIGITS };

static const char hex[] = "0123456789abcdef";

static void
format_time(char name[static VHOST_NAME_SIZE], time_t when)
{
	struct tm tm;

	strftime(name, VHOST_NAME_SIZE, NAME_FORMAT, gmtime_r(&when, &tm));
}

int
vhost_create(char name[static VHOST_NAME_SIZE], json_t *default_queue_type)
{
	json_t *settings = text_check(json_pack("{s:s, s:O*}", "tags", TAG, "default_queue_type", default_queue_type));
	char *body = text_check(json_dumps(settings, JSON_COMPACT));
	struct api_request request = {
		.method = "PUT", .resource = "vhosts", .vhost = name, .action = "create a virtual host",
		.body = body,
	};
	struct rmq_error error;
	int status;

	format_time(name, time(NULL));
	for (size_t i = RANDOM_AT; i < VHOST_NAME_SIZE - 1; i++)
		name[i] = hex[arc4random_uniform(sizeof hex - 1)];
	name[VHOST_NAME_SIZE - 1] = '\0';
	json_decref(api_send(&request, &error));
	json_decref(settings);
	free(body);
	if (error.status == RMQ_OK)
		return EX_OK;
	status = api_report(&request, &error);
	/* The virtual host may have been created although the reply was lost, so try to delete it. */
	if (error.status == RMQ_UNAVAILABLE) {
		request = (struct api_request){ "DELETE", "vhosts", name, .no_retry = true };
		json_decref(api_send(&request, &error));
	}
	return status;
}

/* The API refuses to grant permissions to users outside its internal database, such as those from LDAP. */
static int
grant(const char *name, const char *user)
{
	const struct api_request request = {
		.method = "PUT", .resource = "permissions", .vhost = name, .name = user, .action = "grant permissions",
		.body = "{\"configure\":\".*\",\"write\":\".*\",\"read\":\".*\"}",
	};
	struct rmq_error error;

	json_decref(api_send(&request, &error));
	if (error.code == HTTP_BAD_REQUEST)
		tool_warn("warning: user '%s' is not in the broker's internal database, "
		    "so its authorization backend must allow the virtual host '%s'", user, name);
	else if (error.status != RMQ_OK)
		return api_report(&request, &error);
	return EX_OK;
}

/* A user who logs in with an OAuth 2 token is skipped, because the token carries the permissions. */
int
vhost_grant(const char *name, const struct rmq_config *config)
{
	int status = EX_OK;

	for (const struct rmq_uri *u = config->uris; u < config->uris + config->nuris && status == EX_OK; u++)
		if (*u->user != '\0' && token_end(u->password) < 0)
			status = grant(name, u->user);
	return status;
}

int
vhost_delete(const char *name)
{
	char action[VHOST_NAME_SIZE + 32];
	const struct api_request request = { "DELETE", "vhosts", name, .action = action };
	struct rmq_error error;

	snprintf(action, sizeof action, "delete virtual host '%s'", name);
	json_decref(api_send(&request, &error));
	return error.status == RMQ_OK || error.code == HTTP_NOT_FOUND ? EX_OK : api_report(&request, &error);
}

static bool
is_sandbox(const json_t *row)
{
	const char *name = text_member(row, "name"), *rest = strptime(name, NAME_FORMAT, &(struct tm){ 0 });
	const json_t *tags = json_object_get(row, "tags"), *tag;
	size_t i;

	if (rest == NULL || strlen(name) != VHOST_NAME_SIZE - 1 || rest != name + RANDOM_AT ||
	    strspn(rest, hex) != RANDOM_DIGITS)
		return false;
	json_array_foreach(tags, i, tag)
		if (json_is_string(tag) && strcmp(json_string_value(tag), TAG) == 0)
			return true;
	return false;
}

int
vhost_prune(int64_t age_ms)
{
	const struct api_request request = {
		"GET", "vhosts", api_no_vhost, .query = "disable_stats=true&columns=name,tags",
		.action = "list virtual hosts",
	};
	time_t now = time(NULL), age = (age_ms + 999) / 1000;
	char cutoff[VHOST_NAME_SIZE];
	struct rmq_error error;
	json_t *rows = api_send(&request, &error), *row;
	int status = EX_OK, deleted;
	size_t i;

	if (error.status != RMQ_OK)
		exit(api_report(&request, &error));
	if (!json_is_array(rows))
		api_reject_reply("virtual hosts");
	format_time(cutoff, age < now ? now - age : 0);
	json_array_foreach(rows, i, row) {
		const char *name = text_member(row, "name");

		if (!is_sandbox(row) || strcmp(name, cutoff) > 0)
			continue;
		if ((deleted = vhost_delete(name)) == EX_OK)
			tool_warn("deleted virtual host '%s'", name);
		else
			status = deleted;
	}
	json_decref(rows);
	return status;
}
