/* SPDX-License-Identifier: MIT */
/*
 * timestamp - how a condition treats a field that is a time
 *
 * The field's text is the stored number, in any unit of date_unit().  A number without such a unit is left alone.
 */
#ifndef MATCH_TIMESTAMP_H
#define MATCH_TIMESTAMP_H

#include "match/operand.h"
#include "tool/date.h"

/* Whether the operand is a number that was meant as another time: 2026, 20260601, or a Unix time in a finer unit. */
bool	timestamp_is_misread(const char *stored, const struct operand *operand);
/*
 * Writes the timestamp in the operand's unit, with a fraction.  Returns false if the stored number is to be compared:
 * if its unit is not finer, or if the operand is neither a date nor a recent time, as in "timestamp>9999999999".
 */
bool	timestamp_convert(const char *stored, const struct operand *operand, char text[static DATE_TEXT]);

#endif
