/* SPDX-License-Identifier: MIT */
/* export - passes our broker's URL, password and TLS options to a child command through its environment */
#ifndef EXPORT_H
#define EXPORT_H

#include "process/environ.h"

/*
 * Saves the inherited broker URL.  Call it before connect_config(), which erases the password in the environment.  Only
 * a caller that exports another virtual host (a sandbox) may omit it.
 */
void	  export_keep_url(void);
/*
 * Returns the environment variables that describe our connection; call it after connect_config().  They hold the
 * current password, and are valid until the next call.  Exits with status 71 if memory runs out.
 */
const struct environ_variable *export_connection(void);

/* Copies the environment, before connect_config() erases its passwords.  Exits with status 71 if memory runs out. */
char	**export_copy(void);
/*
 * Sets our connection's variables in a result of export_copy(), and overwrites other variables that would send the
 * command or our login to another broker.  `sandbox', unless NULL, becomes the virtual host and RMQ_SANDBOX.
 */
void	  export_broker(char **env, const char *sandbox);
/* Exports our connection only as a default: a context or another URL variable of the command overrides it. */
void	  export_default(char **env);
void	  export_free(char **env);	/* env may be NULL */

#endif
