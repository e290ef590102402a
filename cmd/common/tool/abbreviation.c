/* SPDX-License-Identifier: MIT */
/* See abbreviation.h.  Never add a name to these lists: it would make an accepted prefix ambiguous. */

#include <stdbool.h>
#include <string.h>

#include "tool/abbreviation.h"

/*
 * In these lists a space ends each option, and "|" separates the names of one option.  "password" was not an option; it
 * is listed so that --password=SECRET is not read as --password-file, whose error would show the secret. "tls-ca" was
 * an abbreviation of "tls-ca-file", and is now that option's name.
 */
#define COMMON	"help version url|uri server port vhost username password password-file ask-password sasl " \
		"cacert|cafile|tls-ca|tls-ca-file cert key insecure heartbeat connect-timeout wait retry-time " \
		"connection-name "
#define DECLARE	"declare durable arg "
#define QUEUE	"queue queue-type exclusive "
#define MESSAGE	"file max-message timeout persistent transient content-type content-encoding header correlation-id " \
		"message-id priority expiration message-type app-id user-id timestamp no-trace "
#define SENDER	COMMON DECLARE MESSAGE "lines null delimiter json reply-to eager window rate on-error reject-file " \
		"checkpoint report chat verbose "
#define OUTPUT	"format json null delimiter raw output-dir name chat "
#define CONSUMER COMMON DECLARE QUEUE "prefetch|prefetch-count count timeout idle-timeout until-empty "
#define RECEIVER CONSUMER OUTPUT "no-ack no-sync offset "

static const struct {
	const char *command, *names;
} frozen[] = {
	{ "send", SENDER QUEUE "exchange routing-key " },
	{ "work-publish", SENDER QUEUE },
	{ "emit-log", SENDER "type exchange require-route " },
	{ "receive", RECEIVER "peek force " },
	{ "receive-logs", RECEIVER "exchange type match " },
	{ "worker", CONSUMER "jobs reply max-jobs max-time grace notify-fd pass-url chat tag collect joblog "
	    "joblog-format attempts delays hold exit-map halt-after job-timeout kill-after on-lost setup retry-type " },
	{ "rpc-call", COMMON MESSAGE OUTPUT "queue exchange routing-key no-expiration require-server pass-status " },
	{ "move", COMMON "exchange routing-key to-origin target-url count filter drop-expiration dry-run timeout "
	    "prefetch|prefetch-count force verbose " },
	{ "queue", COMMON },
	{ "queue declare", COMMON "declare queue-type transient auto-delete dead-letter-exchange "
	    "dead-letter-routing-key dead-letter-strategy message-ttl expires max-length max-length-bytes overflow "
	    "delivery-limit max-priority single-active-consumer max-age arg exclusive " },
	{ "queue bind", COMMON "arg match " },
	{ "queue unbind", COMMON "arg match " },
	{ "queue delete", COMMON "if-empty if-unused " },
	{ "queue purge", COMMON },
	{ "queue stat", COMMON "json " },
	{ "queue wait", COMMON "ready empty messages consumers timeout " },
};

/* Returns the name that begins with the prefix, or NULL unless exactly one option has such a name. */
static const char *
unique_match(const char *names, const char *prefix, size_t len)
{
	const char *match = NULL;
	bool same_option = false;

	for (size_t n; (n = strcspn(names, "| ")) > 0; names += n + 1) {
		if (len <= n && memcmp(names, prefix, len) == 0 && !same_option) {
			if (match != NULL)
				return NULL;
			match = names;
			same_option = true;
		}
		same_option = same_option && names[n] == '|';
	}
	return match;
}

void
abbreviation_expand(const char *command, const char **name, size_t *len)
{
	const char *match = NULL;

	for (size_t i = 0; i < sizeof frozen / sizeof *frozen; i++)
		if (strcmp(frozen[i].command, command) == 0)
			match = unique_match(frozen[i].names, *name, *len);
	if (match != NULL) {
		*name = match;
		*len = strcspn(match, "| ");
	}
}
