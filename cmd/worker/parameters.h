/* SPDX-License-Identifier: MIT */
/* parameters - the variables that --env NAME=FIELD[//DEFAULT] takes from each message */
#ifndef WORKER_PARAMETERS_H
#define WORKER_PARAMETERS_H

#include "process/environ.h"
#include "tool/opt.h"

opt_set	parameters_add;
bool	parameters_given(void);
/* Sets the message's `parameters', valid until the next call.  Returns NULL, or why the job must not run; free that. */
char	*parameters_read(struct environ_source *message);

#endif
