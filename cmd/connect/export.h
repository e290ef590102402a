/* SPDX-License-Identifier: MIT */
/* export - hands the broker to a command that we run, with the password and the TLS options */
#ifndef EXPORT_H
#define EXPORT_H

#include <rmq.h>

/*
 * A copy of our environment with AMQP_URL set to the configuration's URLs.  Variables that would still lead the
 * command, or this login, to another broker are replaced.  Exits 71 if memory runs out.
 */
char	**export_environment(const struct rmq_config *config);
void	  export_free(char **env);	/* may be NULL */

#endif
