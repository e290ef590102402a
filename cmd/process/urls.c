/* SPDX-License-Identifier: MIT */
/* See urls.h. */

#include <stdlib.h>

#include "process/urls.h"

const char *const urls_variables[] = { "AMQP_URL", "RABBITMQ_URL", "CLOUDAMQP_URL", NULL };
const char urls_management_variable[] = "AMQP_MANAGEMENT_URL";
const char urls_context_variable[] = "AMQP_CONTEXT";

const char *
urls_variable(void)
{
	const char *const *name, *value;

	for (name = urls_variables; *name != NULL; name++)
		if ((value = getenv(*name)) != NULL && *value != '\0')
			return *name;
	return NULL;
}
