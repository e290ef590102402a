/* SPDX-License-Identifier: MIT */
/* export - hands the broker to a command that we run, with the password and the TLS options */
#ifndef EXPORT_H
#define EXPORT_H

#include "process/environ.h"

/* Before connect_config(), which hides the password in the environment.  Only a sandbox can do without. */
void	  export_keep_url(void);
/*
 * The variables that lead to the connection in use, after connect_config().  They hold the current password, and are
 * valid until the next call.  Exits 71 if memory runs out.
 */
const struct environ_variable *export_connection(void);
/* After connect_config(): whether they replace an AMQP_URL that names another broker, virtual host or user. */
bool	  export_replaces_url(void);

/* Copies our environment, in which connect_config() hides the passwords.  Exits 71 if memory runs out. */
char	**export_copy(void);
/*
 * Sets those variables in such a copy, and replaces others that would lead the command, or this login, elsewhere.
 * A sandbox, unless NULL, becomes the virtual host and RMQ_SANDBOX.
 */
void	  export_broker(char **env, const char *sandbox);
void	  export_default(char **env);	/* for a broker that nobody chose: the command's own choice overrides it */
void	  export_free(char **env);	/* may be NULL */

#endif
