/* SPDX-License-Identifier: MIT */
/*
 * --filter of a receiver.
 *
 * A queue has no way to keep what one consumer leaves out and give it to others.  So this is for queues from which
 * nothing is taken, and for those that nobody else reads.
 */

#include "consume/receiver.h"
#include "tool/tool.h"

struct match_list receiver_filters;

bool
receiver_selects(void)
{
	return receiver_filters.count > 0 || hooks_options()->judge != NULL;
}

void
receiver_check_filters(const struct consume *what)
{
	const char *option = receiver_filters.count > 0 ? "filter" : "judge";

	match_prepare(&receiver_filters, MATCH_PRINT);
	if (!receiver_selects() || peek_only || what->misses)
		return;
	if (!stream_expected())
		tool_usage("--%s would delete the other messages; add --peek (on a stream, --offset), or remove only "
		    "the matches with move --discard", option);
	stream_insist();
}

bool
receiver_wants(const struct receiver *r, const struct rmq_delivery *d)
{
	struct rmq_properties p;
	struct rmq_error error;
	bool decoded;

	if (receiver_filters.count == 0)
		return true;
	decoded = rmq_decode_properties(r->mq, d, &p, &error);
	return match_all(&receiver_filters, decoded ? &p : NULL, d);
}
