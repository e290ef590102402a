/* SPDX-License-Identifier: MIT */
/* options - the options that all senders share */
#ifndef PUBLISH_OPTIONS_H
#define PUBLISH_OPTIONS_H

#include "tool/opt.h"

enum { ON_ERROR_STOP, ON_ERROR_SKIP };

struct publish_options {
	int64_t		 time_limit;	/* -W in ms; 0 if it is not given */
	int64_t		 window, rate, pace;
	int		 chat, on_error;
	bool		 eager;
	const char	*reject_file, *report, *checkpoint, *spool;
};

extern struct publish_options publish_options;
extern const struct opt opt_publish[];

#endif
