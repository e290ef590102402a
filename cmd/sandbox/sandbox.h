/* SPDX-License-Identifier: MIT */
/* sandbox - waits for the broker, creates a virtual host, runs a command there, and deletes the virtual host */
#ifndef SANDBOX_H
#define SANDBOX_H

#include <stdint.h>

struct sandbox {
	char	**command;	/* the command's argv, ended by NULL; may be empty */
	const char *definitions;	/* path of a definitions file to load, or NULL */
	bool	  keep;
	int64_t	  prune_age_ms;	/* first delete sandboxes older than this; negative: delete none */
};

int	sandbox_run(const struct sandbox *sandbox);	/* returns the exit status */

#endif
