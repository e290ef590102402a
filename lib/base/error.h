/* SPDX-License-Identifier: MIT */
/*
 * Errors inside the library: the first one is kept, what follows from it is
 * not an error of its own.
 */
#ifndef RMQ_ERROR_H
#define RMQ_ERROR_H

#include <stdarg.h>

#include <rmq.h>

bool	rmq_no_memory(struct rmq_error *);
/* As rmq_fail(); the arguments may be parts of the error's own text. */
void	error_set(struct rmq_error *, enum rmq_status, int code, const char *fmt, va_list)
	    __attribute__((format(printf, 4, 0)));
void	error_clear(struct rmq_error *);	/* NULL: there is nothing to clear */

#endif
