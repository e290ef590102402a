/* SPDX-License-Identifier: MIT */
/* The exchanges that RabbitMQ creates itself. */
#include <string.h>

#include <rmq_probe.h>

struct rmq_predefined
rmq_predefined_exchange(const char *name)
{
	static const struct rmq_predefined exchanges[] = {
		{ "amq.direct", "direct", true }, { "amq.fanout", "fanout", true }, { "amq.topic", "topic", true },
		{ "amq.headers", "headers", true }, { "amq.match", "headers", true },
		{ "amq.rabbitmq.trace", "topic", true },
		{ "amq.rabbitmq.log", "topic", false }, { "amq.rabbitmq.event", "topic", false },
	};

	for (size_t i = 0; i < sizeof exchanges / sizeof *exchanges; i++)
		if (strcmp(name, exchanges[i].name) == 0)
			return exchanges[i];
	return (struct rmq_predefined){ 0 };
}
