/* SPDX-License-Identifier: MIT */
/* See derive.h. */
#include <sha256.h>
#include <stdio.h>

#include "worker/outcome/content.h"
#include "worker/outcome/derive.h"
#include "worker/retry/compose.h"

enum { PERSISTENT = 2, NUMBER_SIZE = 24 };

/* Only the input's headers are filtered, so -H can set any name. */
struct rmq_table *
derive_properties(const struct rmq_properties *input, struct rmq_properties *p)
{
	struct rmq_table *inherited = rmq_table_copy(input->headers), *headers;

	if (inherited == NULL)
		return NULL;
	rmq_table_scrub(inherited);
	compose_remove_headers(inherited);
	*p = (struct rmq_properties){
		.has = RMQ_HAS_DELIVERY_MODE | (input->has & RMQ_HAS_PRIORITY),
		.delivery_mode = PERSISTENT,
		.priority = input->priority,
		.reply_to = input->reply_to,
		.correlation_id = input->correlation_id.data != NULL ? input->correlation_id : input->message_id,
		.headers = inherited,
	};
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
