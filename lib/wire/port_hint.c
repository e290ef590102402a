/* SPDX-License-Identifier: MIT */
/* Ports of RabbitMQ that are mistaken for that of AMQP: https://www.rabbitmq.com/docs/networking#ports */
#include "wire/connection.h"

enum { SILENT_MS = 1000 };	/* a broker answers the protocol header at once, so this is too long */

#define NO_GREETING " (no AMQP greeting came: a proxy or forwarded port may have no broker behind it"

/* Returns advice if the port seems not to be AMQP's, or "".  An HTTP server stays silent until a line ends. */
const char *
connection_port_hint(const struct connection *c)
{
	bool silent = c->state == CONNECTION_GREETING && c->in_end == 0 && rmq_now() - c->last_received >= SILENT_MS;
	bool closed = c->cause.status == RMQ_UNAVAILABLE && c->transport.state >= TRANSPORT_SECURING;
	bool port_is_new = c->server_version[0] == '\0';

	if (c->state > CONNECTION_GREETING || c->host == NULL)
		return "";
	if (!c->uri->tls && c->host->port == 15672)
		return " (15672 is the port of the management UI, 5672 that of AMQP)";
	if (!c->uri->tls && c->host->port == 15692)
		return " (15692 is the port of the metrics, 5672 that of AMQP)";
	if (closed && (c->uri->tls || !port_is_new))
		return NO_GREETING ")";
	if (closed)
		return silent ? NO_GREETING ", or this is the port of the management UI)" :
		    NO_GREETING ", or the port needs amqps://)";
	return silent && port_is_new && c->host->port != (c->uri->tls ? 5671 : 5672) ?
	    " (the port is open but does not answer in AMQP; is it that of the management UI?)" : "";
}
