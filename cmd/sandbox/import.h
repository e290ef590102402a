/* SPDX-License-Identifier: MIT */
/* import - loads definitions into a virtual host through the management API */
#ifndef IMPORT_H
#define IMPORT_H

#include "sandbox/definitions.h"

/*
 * First removes, with a notice, what the broker's RMQ_VERSION() does not support; an unknown one (0) counts as the
 * newest.  Reports a failure and returns the exit status, which is 78 if the broker refuses a definition.
 */
int	import_definitions(struct definitions *definitions, const char *vhost, unsigned release);

#endif
