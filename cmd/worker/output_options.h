/* SPDX-License-Identifier: MIT */
/* output_options - the options that say what becomes of a job's output, and those of the job log */
#ifndef WORKER_OUTPUT_OPTIONS_H
#define WORKER_OUTPUT_OPTIONS_H

#include "tool/opt.h"

enum { JOBLOG_PARALLEL, JOBLOG_JSON };

struct work_output_options {
	const char	*tag;		/* the option that asks for tags: "tag" or "tagstring"; NULL: none */
	const char	*tagstring;	/* NULL: none */
	bool		 collect;
	const char	*joblog;	/* NULL: none */
	int		 joblog_format;
};

extern struct work_output_options work_output_options;
extern const struct opt opt_work_output[];

void	output_options_refuse(void);	/* for a worker without a command: exits with 64 if one was given */

#endif
