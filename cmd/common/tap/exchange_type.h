/* SPDX-License-Identifier: MIT */
/* exchange_type - finds out the type of an exchange on a connection of its own, without creating the exchange */
#ifndef EXCHANGE_TYPE_H
#define EXCHANGE_TYPE_H

#include <rmq.h>

/*
 * Returns the exchange's type, or NULL if it cannot be found out.  For a missing exchange, returns `if_missing', or
 * exits with an error if that is NULL.  Also exits if the broker cannot be reached.
 */
const char *exchange_type_find(const struct rmq_config *config, const char *exchange, const char *if_missing);

#endif
