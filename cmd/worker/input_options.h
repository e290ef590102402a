/* SPDX-License-Identifier: MIT */
/* input_options - how messages reach the command: -I, --resident, --recycle, and -0 and -J of --batch */
#ifndef WORK_INPUT_OPTIONS_H
#define WORK_INPUT_OPTIONS_H

#include "tool/opt.h"

enum { BATCH_LINES, BATCH_NUL, BATCH_ENVELOPES };

struct work_input_options {
	const char *placeholder;	/* of -I; NULL: none */
	bool	resident;
	int64_t	recycle;	/* 0: never */
	int	batch_format;
};
extern struct work_input_options work_input_options;
extern const struct opt opt_work_input[];

void	worker_check_input(char *const *command);	/* ends the program if the options have no meaning together */

#endif
