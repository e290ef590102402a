/* SPDX-License-Identifier: MIT */
/*
 * quantity - durations, sizes and rates
 *
 * A number has digits and at most one point.  Units ignore case, and blanks may surround them.  Results are rounded
 * down.  Each parser returns NULL, or what is wrong.
 */
#ifndef QUANTITY_H
#define QUANTITY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Rates count events per this many ms (ten days), so that both 0.001/s and 1/d are whole numbers. */
#define QUANTITY_RATE_PERIOD INT64_C(864000000)

/* 1.5, 500ms, 10min, 1h30m, 1w.  A bare number counts seconds. */
const char *quantity_duration(const char *text, int64_t *ms);
/*
 * The same, but bare digits count milliseconds. Releases disagree on a bare decimal: it counts seconds, unless it is
 * a whole number from 1000 up.
 */
const char *quantity_milliseconds(const char *text, int64_t *ms);
bool	quantity_is_bare_decimal(const char *text);	/* it has a point and no unit */
const char *quantity_require_unit(const char *text);	/* of a duration that other tools count differently */
/* 4096, 64k, 1.5GiB, 1MB.  As in RabbitMQ and GNU tools, kB, MB, GB and TB are powers of 1000, the others of 1024. */
const char *quantity_size(const char *text, int64_t *bytes);
/* 100, 0.5/s, 100/min, 5/10s.  A bare number is per second.  From 1 per day to 10^9 per second. */
const char *quantity_rate(const char *text, int64_t *per_period);
/* 2, 0.5x.  From 0.001 to 10^9. */
const char *quantity_pace(const char *text, int64_t *thousandths);

/* In the largest unit that needs no fraction: 90000 ms is "90s". */
void	quantity_format_duration(int64_t ms, char *text, size_t size);
void	quantity_format_size(int64_t bytes, char *text, size_t size);

#endif
