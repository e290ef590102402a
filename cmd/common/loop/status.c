/* SPDX-License-Identifier: MIT */
/* Exit statuses. */

#include <sysexits.h>

#include "loop/status.h"

int
status_of(enum rmq_status status)
{
	static const int statuses[] = {
		[RMQ_OK] = EX_OK,
		[RMQ_USAGE] = EX_USAGE,
		[RMQ_BAD_RECORD] = EX_DATAERR,
		[RMQ_NO_DESTINATION] = EX_NOUSER,
		[RMQ_NO_HOST] = EX_NOHOST,
		[RMQ_UNAVAILABLE] = EX_UNAVAILABLE,
		[RMQ_UNCONFIRMED] = EX_TEMPFAIL,
		[RMQ_SYSTEM] = EX_OSERR,
		[RMQ_PROTOCOL] = EX_PROTOCOL,
		[RMQ_DENIED] = EX_NOPERM,
		[RMQ_CONFIG] = EX_CONFIG,
	};

	return statuses[status];
}

int
status_in_doubt(enum rmq_status status, bool doubt)
{
	return doubt && rmq_is_outage(status) ? EX_TEMPFAIL : status_of(status);
}

int
status_of_refusal(int code, int otherwise)
{
	switch (code) {
	case REPLY_ACCESS_REFUSED:
		return EX_NOPERM;
	case REPLY_NOT_FOUND:
		return EX_NOUSER;
	case RMQ_CODE_UNAVAILABLE:
		return EX_UNAVAILABLE;
	default:
		return otherwise;
	}
}
