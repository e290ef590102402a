/* SPDX-License-Identifier: MIT */
/*
 * A negative x-delivery-limit means "unlimited" since RabbitMQ 4.0.  Older brokers compare it with the delivery count
 * and drop a message at its first requeue; there a queue without the argument is unlimited.
 */
#ifndef RMQ_DELIVERY_LIMIT_H
#define RMQ_DELIVERY_LIMIT_H

#include <rmq_data.h>

/*
 * Removes a negative limit from queue arguments (may be NULL) if this broker would misread it.  If its release is
 * unknown (0), the limit becomes one that is never reached.  False: no memory.
 */
bool	delivery_limit_adapt(struct rmq_table *arguments, unsigned release, struct rmq_error *e);
/*
 * True if declaring an unlimited queue was refused because the existing one expresses "unlimited" in another way, or
 * has no such argument on a broker of unknown release.  delivery_limit_match() then copies the existing value into the
 * arguments, and delivery_limit_reset() puts -1 back.
 */
bool	delivery_limit_can_match(const struct rmq_table *arguments, const struct rmq_refusal *refusal,
	    unsigned release);
bool	delivery_limit_match(struct rmq_table *arguments, const struct rmq_refusal *refusal, struct rmq_error *e);
bool	delivery_limit_reset(struct rmq_table *arguments, struct rmq_error *e);
/* True if a declaration without a limit was refused because the existing queue has one that may be misread. */
bool	delivery_limit_is_harmful(const struct rmq_table *arguments, const struct rmq_refusal *refusal,
	    unsigned release);

#endif
