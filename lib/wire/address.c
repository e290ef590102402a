/* SPDX-License-Identifier: MIT */
/* See address.h. */
#include <string.h>

#include "wire/address.h"
#include "wire/tls.h"

/*
 * No address is left to try.  Reports the error of the last address that was skipped after it had accepted the TCP
 * connection, because that says more than a later "Connection refused".
 */
static bool
fail_as_skipped(struct connection *c)
{
	c->cause.status = c->skipped.status;
	return connection_down(c, c->skipped.status, 0, "%s", c->skipped.text);
}

/* A TLS error is final, as it may be a refused certificate.  After a guess, the session retries what is in doubt. */
bool
address_next(struct connection *c)
{
	bool may_skip = c->error.status == RMQ_UNAVAILABLE || (c->error.status == RMQ_PROTOCOL && !c->uri->tls);

	if (!may_skip || c->guessing || !transport_has_next(&c->transport)) {
		connection_drop(c);
		return false;
	}
	c->skipped = c->error;
	c->timed_out = false;
	c->error = c->cause = (struct rmq_error){ 0 };
	c->out.len = c->in_start = c->in_end = c->left_at_end = 0;
	c->state = CONNECTION_REACHING;
	return transport_next(&c->transport, NULL) || fail_as_skipped(c);
}

/* A name that is not known needs no address beside it. */
bool
address_unreachable(struct connection *c)
{
	const char *advice = NULL;

	if (strstr(c->cause.text, TLS_UNTRUSTED_CA) != NULL)
		advice = c->config->advice.untrusted_ca;
	else if (c->cause.status == RMQ_UNAVAILABLE && c->server_version[0] == '\0')
		advice = c->config->advice.unreachable;
	if (c->cause.status == RMQ_NO_HOST)
		return connection_down(c, c->cause.status, 0, "%s", c->cause.text);
	if (c->transport.address == NULL && c->skipped.status != RMQ_OK)
		return fail_as_skipped(c);
	c->timed_out = c->transport.timed_out;
	rmq_fail(&c->error, c->cause.status, 0, "cannot connect to %s: %s%s%s", c->peer, c->cause.text,
	    connection_port_hint(c), advice != NULL ? advice : "");
	return address_next(c);
}

int64_t
address_greeting_deadline(const struct connection *c)
{
	return c->state == CONNECTION_GREETING && c->in_end == 0 ? transport_deadline(&c->transport) : INT64_MAX;
}
