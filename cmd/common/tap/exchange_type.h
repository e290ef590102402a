/* SPDX-License-Identifier: MIT */
/* exchange_type - finds out what kind of exchange it is, on a connection of its own and without creating it */
#ifndef EXCHANGE_TYPE_H
#define EXCHANGE_TYPE_H

#include <rmq_probe.h>

/*
 * Returns the exchange's type, or NULL if it cannot be found out.  For a missing exchange, returns `if_missing', or
 * exits with an error if that is NULL.  Also exits if the broker cannot be reached.
 */
const char *exchange_type_find(const struct rmq_config *config, const char *exchange, const char *if_missing);
/*
 * Finds out all that AMQP can reveal, whatever --declare says.  Exits if the broker is not there.  Nothing is known of
 * a missing exchange, unless `must_exist' makes that an error.
 */
struct rmq_exchange_facts exchange_type_facts(const struct rmq_config *config, const char *exchange, bool must_exist);

#endif
