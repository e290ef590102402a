/* SPDX-License-Identifier: MIT */
/* See fate.h. */

#include <string.h>

#include "management/text.h"
#include "queue/info/fate.h"

static const struct {
	const char	*before, *after;	/* the name */
} reasons[] = {
	[FATE_NO_EXCHANGE] = { "exchange", " does not exist" },
	[FATE_NO_QUEUE] = { "queue", " does not exist" },
	[FATE_NO_BINDING] = { "exchange", " has no binding for them" },
	[FATE_EXCHANGE_LOOP] = { "the route leads back to exchange", "" },
	[FATE_EXPIRES] = { "they expire in queue", ", which has no dead-letter exchange" },
	[FATE_CYCLE] = { "they would return to queue", " in a cycle without a rejection" },
	[FATE_OLD_STREAM] = { "stream", " takes only at-least-once dead letters before RabbitMQ 3.12" },
	[FATE_BY_MESSAGE] = { "their key or headers decide the route at exchange", "" },
	[FATE_FULL] = { "queue", " is full" },
	[FATE_UNKNOWN_EXCHANGE] = { "exchange", " could not be read" },
	[FATE_UNKNOWN_QUEUE] = { "queue", " is down, or its policy or length is unknown" },
	[FATE_UNKNOWN_TYPE] = { "exchange", " has a type whose rules are unknown" },
	[FATE_TOO_COMPLEX] = { "too many routes lead to exchange", "" },
};

static unsigned
worst(struct fate fate)
{
	return fate.outcomes & -fate.outcomes;
}

struct fate
fate_of_both(struct fate a, struct fate b)
{
	struct fate result = a.outcomes >= b.outcomes ? a : b;
	unsigned at_least = worst(a) > worst(b) ? worst(a) : worst(b);

	if (at_least == FATE_ARRIVES)
		return a.outcomes == FATE_ARRIVES ? a : b;
	result.outcomes = (a.outcomes | b.outcomes) & ~(at_least - 1);
	return result;
}

struct fate
fate_of_either(struct fate a, struct fate b, const char *deciding_exchange)
{
	struct fate result = a.reason >= b.reason ? a : b;

	if (a.outcomes == 0)
		return b;
	if (a.outcomes == b.outcomes && strcmp(a.name, b.name) == 0)
		return result;
	result.outcomes = a.outcomes | b.outcomes;
	if (result.reason < FATE_BY_MESSAGE && result.outcomes > FATE_HELD)
		return (struct fate){ result.outcomes, FATE_BY_MESSAGE, deciding_exchange };
	return result;
}

json_t *
fate_json(struct fate fate)
{
	bool plain = fate.reason == FATE_NO_REASON;
	const char *outcome = fate.outcomes == FATE_ARRIVES ? "arrives" : fate.outcomes == FATE_DROPPED ? "dropped" :
	    fate.outcomes == FATE_HELD ? "held" : fate.reason >= FATE_UNKNOWN_EXCHANGE ? "unchecked" : "depends";

	return text_check(json_pack("{s:s,s:o,s:o,s:b}", "outcome", outcome,
	    "queue", plain ? json_string(fate.name) : json_false(), "reason", plain ? json_false() :
	    json_sprintf("%s '%s'%s", reasons[fate.reason].before, fate.name, reasons[fate.reason].after),
	    "cycle", fate.reason == FATE_CYCLE));
}
