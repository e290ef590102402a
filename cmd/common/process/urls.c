/* SPDX-License-Identifier: MIT */
/* See urls.h. */

#include <stdlib.h>

#include "process/urls.h"

const char *const urls_variables[] = { "AMQP_URL", "RABBITMQ_URL", "CLOUDAMQP_URL", NULL };
const char urls_management_variable[] = "AMQP_MANAGEMENT_URL";
const char urls_context_variable[] = "AMQP_CONTEXT";

static const char *
nonempty(const char *name)
{
	const char *value = getenv(name);

	return value != NULL && *value != '\0' ? value : NULL;
}

const char *
urls_first_set(const char *const *names)
{
	while (*names != NULL && nonempty(*names) == NULL)
		names++;
	return *names;
}

const char *
urls_variable(void)
{
	return urls_first_set(urls_variables);
}

const char *
urls_context(void)
{
	return nonempty(urls_context_variable);
}
