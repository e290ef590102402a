/* SPDX-License-Identifier: MIT */
/* compare - comparisons of texts, numbers, dates and JSON values; the result's sign is as for strcmp(3) */
#ifndef MATCH_COMPARE_H
#define MATCH_COMPARE_H

#include <rmq.h>

int	compare_bytes(struct rmq_bytes a, struct rmq_bytes b);
/* False unless both are decimal numbers.  Integers of any size compare exactly, others as doubles. */
bool	compare_numbers(struct rmq_bytes a, struct rmq_bytes b, int *order);
/* Returns the same text for all spellings of a number, such as 7, 007 and 0.7e1, or else NULL.  The caller frees it. */
char	*compare_number_key(const char *text);
bool	compare_dates(struct rmq_bytes a, struct rmq_bytes b, int *order);	/* false unless both are dates */
/* Compares two JSON values that jsonscan.h has found. 42 equals 42.0, and the order of members does not matter. */
bool	compare_json_equal(struct rmq_bytes a, struct rmq_bytes b);

#endif
