/* SPDX-License-Identifier: MIT */
/* --once, --batch, --order-by, --rate. */
#include <stdlib.h>
#include <string.h>

#include "loop/rate.h"
#include "worker/order_key.h"
#include "worker/turns.h"

static opt_set set_batch;

enum { BATCH_WAIT_MS = 1000 };

struct turns_options turns_options;

const struct opt opt_turns[] = {
	{ .help = "Scheduling" },
	{ 0, "once", "FILE", opt_string, &turns_options.once,
	    "record the message-ids of successful jobs in FILE, and skip them in future", .replaces = true },
	{ 0, "batch", "N[,SECS]", set_batch, &turns_options.batch,
	    "give each command up to N messages, and wait up to SECS (default: 1) for a full batch" },
	{ 0, "order-by", "FIELD", order_key_set, &turns_options.order_by,
	    "run jobs with the same FIELD one at a time, in order: a property, header:NAME, a .path or regex:PATTERN" },
	{ 0, "rate", "N[/s]", rate_set, &turns_options.rate,
	    "maximum number of attempts per second, including retries" },
	{ 0 }
};

static const char *
set_batch(const struct opt *o, char *arg)
{
	const struct opt number = { .to = o->to, .min = 1, .max = TURNS_BATCH_MAX };
	const struct opt wait = { .to = &turns_options.batch_wait, .max = 86400000 };
	char *copy = strdup(arg), *secs = copy, *n = strsep(&secs, ",");
	const char *wrong = copy == NULL ? opt_no_memory : opt_number(&number, n);

	turns_options.batch_wait = BATCH_WAIT_MS;
	turns_options.batch_wait_given = secs != NULL;
	if (wrong == NULL && secs != NULL)
		wrong = opt_seconds(&wait, secs);
	free(copy);
	return wrong;
}
