/* SPDX-License-Identifier: MIT */
/* import - loads definitions into a virtual host through the management API */
#ifndef IMPORT_H
#define IMPORT_H

#include "sandbox/definitions.h"

/*
 * Imports the definitions, after removing with a notice what the broker does not support.  `release' is the broker's
 * RMQ_VERSION(); 0 (unknown) counts as the newest.  Prints any error and returns the exit status, which is 78 if the
 * broker refuses a definition.
 */
int	import_definitions(struct definitions *definitions, const char *vhost, unsigned release);

#endif
