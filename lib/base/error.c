/* SPDX-License-Identifier: MIT */
/*
 * Errors inside the library.
 */
#include <stdarg.h>
#include <stdio.h>

#include "base/error.h"

void
error_set(struct rmq_error *e, enum rmq_status status, int code, const char *fmt, va_list ap)
{
	struct rmq_error new = { .status = status, .code = code };

	if (e == NULL || e->status != RMQ_OK)
		return;
	vsnprintf(new.text, sizeof new.text, fmt, ap);
	*e = new;
}

void
error_clear(struct rmq_error *e)
{
	if (e == NULL)
		return;
	e->status = RMQ_OK;
	e->code = 0;
	e->text[0] = '\0';
	e->refusal = (struct rmq_refusal){ 0 };
}

bool
rmq_fail(struct rmq_error *e, enum rmq_status status, int code, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	error_set(e, status, code, fmt, ap);
	va_end(ap);
	return false;
}

bool
rmq_no_memory(struct rmq_error *e)
{
	return rmq_fail(e, RMQ_SYSTEM, 0, "out of memory");
}
