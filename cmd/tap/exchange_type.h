/* SPDX-License-Identifier: MIT */
/* exchange_type - finds out the type of an exchange on a connection of its own, without creating the exchange */
#ifndef EXCHANGE_TYPE_H
#define EXCHANGE_TYPE_H

#include <rmq.h>

/* Returns `if_missing' if there is no such exchange, and NULL if the type is unknown.  Exits if there is no broker. */
const char *exchange_type_find(const struct rmq_config *config, const char *exchange, const char *if_missing);

#endif
