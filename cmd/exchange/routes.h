/* SPDX-License-Identifier: MIT */
/* routes - fetches a virtual host's exchanges together with their bindings */
#ifndef ROUTES_H
#define ROUTES_H

#include <jansson.h>

/*
 * Returns an object that maps names to exchanges, each as `exchange list -J' prints it after routes_add_bindings().
 * An alternate exchange is the last binding, with the destination_type "alternate".
 */
json_t	*routes_fetch(bool with_default);

/* Adds the alternate exchanges that policies set.  If a policy cannot be read, the member "policy_error" says why. */
void	 routes_add_policies(json_t *exchanges);

/*
 * Adds the bindings of at least the exchanges that are the keys of `names', which it releases.  `recursive' includes
 * all exchanges to which those lead, so add the policies first.  The default exchange has a binding for each queue.
 */
void	 routes_add_bindings(json_t *exchanges, json_t *names, bool recursive);

/* Returns a binding's arguments as JSON text, which the caller frees; NULL if it has none. */
char	*routes_arguments(const json_t *binding);

#endif
