/* SPDX-License-Identifier: MIT */
/* urls - the environment variables that name a broker; connect/urls.h parses their values */
#ifndef PROCESS_URLS_H
#define PROCESS_URLS_H

extern const char *const urls_variables[];	/* in order of precedence; ends with NULL */
extern const char urls_management_variable[], urls_context_variable[];

const char *urls_variable(void);	/* returns the name of the first of urls_variables that is set, or NULL */
/* Returns the first name whose variable is not empty, or NULL. */
const char *urls_first_set(const char *const *names);
const char *urls_context(void);	/* the value of AMQP_CONTEXT; NULL if it is unset or empty */

#endif
