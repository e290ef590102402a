/* SPDX-License-Identifier: MIT */
/* input_options - how messages reach the command: -I, --env, --resident, --recycle, and -0 and -J of --batch */
#ifndef WORK_INPUT_OPTIONS_H
#define WORK_INPUT_OPTIONS_H

#include "tool/opt.h"

enum { BATCH_LINES, BATCH_NUL, BATCH_ENVELOPES };

struct work_input_options {
	const char *placeholder;	/* the argument that -I replaces with the body; NULL: no -I */
	bool	resident;
	int64_t	recycle;	/* messages after which a resident command is replaced; 0: never */
	int	batch_format;
};
extern struct work_input_options work_input_options;
extern const struct opt opt_work_input[];

void	worker_check_input(char *const *command);	/* exits with a usage error if the options conflict */

#endif
