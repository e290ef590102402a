/* SPDX-License-Identifier: MIT */
/* See derive.h. */
#include <sha256.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "message/field.h"
#include "tool/glob.h"
#include "tool/hint.h"
#include "worker/outcome/content.h"
#include "worker/outcome/derive.h"
#include "worker/retry/compose.h"

enum { PERSISTENT = 2, NUMBER_SIZE = 24 };

/* What a broker has noted about the input alone. */
static const struct field broker_headers[] = {
	{ .header = "x-amqp-1.0-*" },		/* before RabbitMQ 4.0, AMQP 1.0 clients would get the input's id */
	{ .header = "x-received-from" },	/* federation would skip the brokers that the input has visited */
};

static struct field	*unset;
static size_t		 nunset;

const char *
derive_add_unset(const struct opt *o, char *arg)
{
	struct field field, *more;
	const char *wrong = field_find(&field, arg);

	(void)o;
	if (wrong != NULL)
		return wrong;
	if (!field_can_go(&field))
		return "not a header or property";
	if ((wrong = glob_problem(arg)) != NULL)
		return wrong;
	if ((more = reallocarray(unset, nunset + 1, sizeof *more)) == NULL)
		return opt_no_memory;
	unset = more;
	unset[nunset++] = field;
	if (strchr(arg, ',') != NULL)
		HINT_ONCE("warning: --unset takes '%s' as one name; to remove several, repeat the option", arg);
	return NULL;
}

bool
derive_has_unset(void)
{
	return nunset > 0;
}

static void
remove_unwanted(struct rmq_properties *p, struct rmq_table *headers)
{
	rmq_table_scrub(headers);
	compose_remove_headers(headers);
	for (size_t i = 0; i < sizeof broker_headers / sizeof *broker_headers; i++)
		field_remove(&broker_headers[i], p, headers);
	for (size_t i = 0; i < nunset; i++)
		field_remove(&unset[i], p, headers);
}

/* Only what comes from the input is filtered, so -H can set any name. */
struct rmq_table *
derive_properties(const struct rmq_properties *input, struct rmq_properties *p)
{
	struct rmq_table *inherited = rmq_table_copy(input->headers), *headers;

	if (inherited == NULL)
		return NULL;
	*p = (struct rmq_properties){
		.has = input->has & RMQ_HAS_PRIORITY,
		.priority = input->priority,
		.reply_to = input->reply_to,
		.correlation_id = input->correlation_id.data != NULL ? input->correlation_id : input->message_id,
		.headers = inherited,
	};
	remove_unwanted(p, inherited);
	p->has |= RMQ_HAS_DELIVERY_MODE;
	p->delivery_mode = PERSISTENT;
	headers = content_apply(p);
	if (rmq_table_count(headers) == 0)
		p->headers = NULL;
	rmq_table_free(inherited);
	return headers;
}

static void
add_field(SHA256_CTX *sha, struct rmq_bytes field)
{
	char length[NUMBER_SIZE];
	int n = snprintf(length, sizeof length, "%zu:", field.len);

	SHA256_Update(sha, (const unsigned char *)length, (size_t)n);
	SHA256_Update(sha, field.data, field.len);
	SHA256_Update(sha, (const unsigned char *)",", 1);
}

struct rmq_bytes
derive_id(struct rmq_bytes input_id, const char *queue, const struct part *part, char text[UUID_TEXT])
{
	const struct rmq_bytes nonce = { sizeof part->parts->nonce, part->parts->nonce };
	unsigned char digest[SHA256_DIGEST_LENGTH];
	char offset[NUMBER_SIZE];
	SHA256_CTX sha;

	SHA256_Init(&sha);
	add_field(&sha, input_id.len > 0 ? input_id : nonce);
	add_field(&sha, rmq_bytes(queue));
	if (part->parts->by_line) {
		snprintf(offset, sizeof offset, "%zu", part->offset);
		add_field(&sha, rmq_bytes(offset));
		add_field(&sha, part->body);
	}
	SHA256_Final(digest, &sha);
	return uuid_format(digest, UUID_CUSTOM, text);
}
