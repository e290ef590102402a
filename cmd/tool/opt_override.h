/* SPDX-License-Identifier: MIT */
/* opt_override - warns when an option's value replaces a different one; for opt.c only */
#ifndef OPT_OVERRIDE_H
#define OPT_OVERRIDE_H

#include "tool/opt.h"

void	opt_override_begin(void);	/* a new command line, whose options replace earlier ones silently */
/* Records an option that was set, and warns through `error'.  Returns false if memory runs out. */
bool	opt_override_note(const struct opt *option, const char *label, const char *value,
	    const struct opt_error *error);

#endif
