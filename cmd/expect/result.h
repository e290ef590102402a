/* SPDX-License-Identifier: MIT */
/* result - what became of the test, and what people are told of it */
#ifndef EXPECT_RESULT_H
#define EXPECT_RESULT_H

#include <stdio.h>

#include <rmq.h>

/* All zero is a test that has passed. */
struct test_result {
	int	 status;	/* the exit status */
	char	*why;		/* it has not passed: a line, as others may have written it; NULL: it has */
	struct rmq_buffer difference;	/* lines that show it, escaped as for a file; without data: none */
};

/* The first reason stays. */
void	result_fail(struct test_result *, int status, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
FILE	*result_open(struct rmq_buffer *text);	/* to write the difference to; to be closed before anybody reads it */
void	result_print_lines(FILE *to, const char *prefix, const char *text);	/* escaped; text may be NULL */
void	result_tell(const struct test_result *);	/* on standard error */
void	result_free(struct test_result *);

#endif
