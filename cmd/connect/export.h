/* SPDX-License-Identifier: MIT */
/* export - hands the broker to a command that we run, with the password and the TLS options */
#ifndef EXPORT_H
#define EXPORT_H

#include <rmq.h>

/* Copies our environment, in which connect_config() hides the passwords.  Exits 71 if memory runs out. */
char	**export_copy(void);
/* Sets AMQP_URL in such a copy, and replaces variables that would lead the command, or this login, elsewhere. */
void	  export_broker(char **env, const struct rmq_config *config);
void	  export_free(char **env);	/* may be NULL */

#endif
