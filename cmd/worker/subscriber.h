/* SPDX-License-Identifier: MIT */
/* subscriber - gathers the facts for worker/control/admission.h, and applies its decision to the session */
#ifndef SUBSCRIBER_H
#define SUBSCRIBER_H

#include <rmq.h>

#include "worker/control/admission.h"

struct worker;

/* Starts or cancels the consumers, sets their prefetch, and only then sends requeues and acks. */
void	subscriber_run(struct worker *w, int64_t now);
void	subscriber_toggle_pause(struct worker *w);
/* True if the worker holds no message, and is subscribed or has reached --count or --max-jobs. */
bool	subscriber_is_idle(const struct worker *w);
/* Returns a hint to append to the error's text, or "". */
const char *subscriber_advice(const struct rmq_error *error);

#endif
