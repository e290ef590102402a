/* SPDX-License-Identifier: MIT */
/* See dlx_result.h. */

#include <string.h>

#include "management/text.h"
#include "queue/info/dlx_result.h"

static const struct {
	const char	*before, *after;	/* the words before and after the exchange's or queue's name */
} reasons[] = {
	[DLX_NO_EXCHANGE] = { "exchange", " does not exist" },
	[DLX_NO_QUEUE] = { "queue", " does not exist" },
	[DLX_NO_BINDING] = { "exchange", " has no binding for them" },
	[DLX_EXCHANGE_LOOP] = { "the route leads back to exchange", "" },
	[DLX_EXPIRES] = { "they expire in queue", ", which has no dead-letter exchange" },
	[DLX_CYCLE] = { "they would return to queue", " in a cycle without a rejection" },
	[DLX_OLD_STREAM] = { "stream", " takes only at-least-once dead letters before RabbitMQ 3.12" },
	[DLX_BY_MESSAGE] = { "their key or headers decide the route at exchange", "" },
	[DLX_FULL] = { "queue", " is full" },
	[DLX_UNKNOWN_EXCHANGE] = { "exchange", " could not be read" },
	[DLX_UNKNOWN_QUEUE] = { "queue", " is down, or its policy or length is unknown" },
	[DLX_UNKNOWN_TYPE] = { "exchange", " has a type whose rules are unknown" },
	[DLX_TOO_COMPLEX] = { "too many routes lead to exchange", "" },
};

static unsigned
worst(struct dlx_result result)
{
	return result.outcomes & -result.outcomes;
}

struct dlx_result
dlx_result_of_both(struct dlx_result a, struct dlx_result b)
{
	struct dlx_result result = a.outcomes >= b.outcomes ? a : b;
	unsigned at_least = worst(a) > worst(b) ? worst(a) : worst(b);

	if (at_least == DLX_ARRIVES)
		return a.outcomes == DLX_ARRIVES ? a : b;
	result.outcomes = (a.outcomes | b.outcomes) & ~(at_least - 1);
	return result;
}

struct dlx_result
dlx_result_of_either(struct dlx_result a, struct dlx_result b, const char *deciding_exchange)
{
	struct dlx_result result = a.reason >= b.reason ? a : b;

	if (a.outcomes == 0)
		return b;
	if (a.outcomes == b.outcomes && strcmp(a.name, b.name) == 0)
		return result;
	result.outcomes = a.outcomes | b.outcomes;
	if (result.reason < DLX_BY_MESSAGE && result.outcomes > DLX_HELD)
		return (struct dlx_result){ result.outcomes, DLX_BY_MESSAGE, deciding_exchange };
	return result;
}

json_t *
dlx_result_json(struct dlx_result result)
{
	bool plain = result.reason == DLX_NO_REASON;
	const char *outcome = result.outcomes == DLX_ARRIVES ? "arrives" : result.outcomes == DLX_DROPPED ? "dropped" :
	    result.outcomes == DLX_HELD ? "held" : result.reason >= DLX_UNKNOWN_EXCHANGE ? "unchecked" : "depends";

	return text_check(json_pack("{s:s,s:o,s:o,s:b}", "outcome", outcome,
	    "queue", plain ? json_string(result.name) : json_false(), "reason", plain ? json_false() :
	    json_sprintf("%s '%s'%s", reasons[result.reason].before, result.name, reasons[result.reason].after),
	    "cycle", result.reason == DLX_CYCLE));
}
