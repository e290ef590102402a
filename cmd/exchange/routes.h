/* SPDX-License-Identifier: MIT */
/* routes - exchanges joined with their bindings */
#ifndef ROUTES_H
#define ROUTES_H

#include <jansson.h>

/*
 * An object from name to exchange, each as `exchange list -J' prints it.  The default exchange is left out.
 * An alternate exchange is the last binding, with the destination_type "alternate".
 */
json_t	*routes_fetch(void);

char	*routes_arguments(const json_t *binding);	/* as JSON, to be freed; NULL if it has none */

#endif
