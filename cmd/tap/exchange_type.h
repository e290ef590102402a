/* SPDX-License-Identifier: MIT */
/* exchange_type - finds out the type of an exchange on a connection of its own, without creating the exchange */
#ifndef EXCHANGE_TYPE_H
#define EXCHANGE_TYPE_H

#include <rmq.h>

/* NULL: the type is unknown.  A missing exchange gives `if_missing'.  Exits if that is NULL, or without a broker. */
const char *exchange_type_find(const struct rmq_config *config, const char *exchange, const char *if_missing);

#endif
