/* SPDX-License-Identifier: MIT */
/*
 * request - what fleet(1) asks of the workers of a fleet, and of which of them
 *
 *	{"order":"pause","select":["host=web*","queue=tasks"]}
 *
 * It is published to the fanout exchange of the fleet.  Each worker that fits all of "select" does it, and answers with
 * a JSON object that describes it: see worker/fleet.c.
 */
#ifndef REQUEST_H
#define REQUEST_H

#include <rmq.h>

#include "tool/opt.h"

struct json_t;		/* jansson's */

enum { REQUEST_MAX_PATTERNS = 100 };	/* of --select */

enum request_order { REQUEST_LIST, REQUEST_PAUSE, REQUEST_RESUME, REQUEST_DRAIN };
extern const char *const request_orders[];	/* their words, ended by NULL */

enum { REQUEST_BYTES = 256 << 10 };		/* no request has more */

opt_set	request_fleet;		/* const char *: the name of a fleet */
opt_set	request_select;		/* struct opt_list: one more NAME=PATTERN */
const char *request_exchange(const char *fleet);	/* good until the next one */

char	*request_write(enum request_order, const struct opt_list *select);	/* to be freed; NULL: no memory */
/* NULL: fleet(1) did not write it.  Otherwise the order is set, and the rest is for request_fits(). */
struct json_t *request_read(struct rmq_bytes body, enum request_order *);
bool	request_fits(const struct json_t *request, const struct json_t *worker);

#endif
