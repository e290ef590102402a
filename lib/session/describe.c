/* SPDX-License-Identifier: MIT */
/*
 * Learns an exchange's type, and whether it has an alternate exchange; AMQP has no method that asks.
 *
 * A refused declaration names the first property that differs, and its current value.  So a describing step, which
 * follows the step that makes sure the exchange exists, adopts one property after the other until the broker accepts
 * it or objects to the arguments.
 */
#include <stdlib.h>
#include <string.h>

#include "session/session.h"

enum { MAX_REFUSALS = 5 };

/* The text ends with "but current is 'TYPE'", unless the broker has cut it off after a long name. */
char *
describe_parse_type(struct rmq_bytes text)
{
	static const char lead[] = "but current is '";
	const char *start = memmem(text.data, text.len, lead, strlen(lead));
	const char *last = (const char *)text.data + text.len - 1;

	if (start == NULL || (start += strlen(lead)) >= last || *last != '\'')
		return NULL;
	if (*start == '\'' && last - start > 2) {	/* an Erlang atom with a hyphen has quotes of its own */
		start++;
		last--;
	}
	return strndup(start, (size_t)(last - start));
}

/* False if there is nothing more to learn. */
static bool
adopt(struct step *s, struct rmq_bytes text)
{
	char *type;

	if (rmq_bytes_contain(text, "arg 'type'")) {
		s->type_known = (type = describe_parse_type(text)) != NULL;
		if (s->type_known) {
			free(s->type);
			s->type = type;
		}
		return s->type_known;
	}
	s->type_known = rmq_bytes_contain(text, "inequivalent arg");
	s->has_alternate = rmq_bytes_contain(text, "arg 'alternate-exchange'");
	if (rmq_bytes_contain(text, "arg 'durable'"))
		s->durable = !s->durable;
	else if (rmq_bytes_contain(text, "arg 'auto_delete'"))
		s->auto_delete = !s->auto_delete;
	else if (rmq_bytes_contain(text, "arg 'internal'"))
		s->internal = !s->internal;
	else
		return false;
	return true;
}

bool
describe_refused(struct step *s, int code, struct rmq_bytes text)
{
	struct step *d = s->describes ? s : TAILQ_NEXT(s, next);

	if (d == NULL || !d->describes)
		return false;
	/* While both steps declare the same, one refusal serves for both. */
	if (d == s || (!s->passive && d->tries == 0 && d->durable == s->durable))
		d->skipped = code != AMQP_PRECONDITION_FAILED || ++d->tries > MAX_REFUSALS || !adopt(d, text);
	return s->describes;
}

struct rmq_exchange_facts
rmq_exchange_facts(const struct rmq *mq, const char *exchange)
{
	const struct step *s;

	TAILQ_FOREACH(s, &mq->steps, next)
		if (s->describes && (s->done || s->type_known) && strcmp(s->exchange, exchange) == 0)
			return (struct rmq_exchange_facts){ s->type, s->has_alternate };
	return (struct rmq_exchange_facts){ 0 };
}
