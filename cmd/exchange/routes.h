/* SPDX-License-Identifier: MIT */
/* routes - exchanges joined with their bindings */
#ifndef ROUTES_H
#define ROUTES_H

#include <jansson.h>
#include <stdbool.h>

/*
 * An object from name to exchange, each as `exchange list -J' prints it.  The default exchange, if wanted, has
 * a binding for each queue.  An alternate exchange is the last binding, with the destination_type "alternate".
 */
json_t	*routes_fetch(bool with_default);

/* Adds the alternate exchanges that policies set.  Where that is unknown, it sets the member "policy_unreadable". */
void	 routes_add_policies(json_t *exchanges);

char	*routes_arguments(const json_t *binding);	/* as JSON, to be freed; NULL if it has none */

#endif
