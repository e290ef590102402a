/* SPDX-License-Identifier: MIT */
/* See loop/ending.h. */
#include "loop/ending.h"

void
ending_reach(enum ending *ending, enum ending to)
{
	if (*ending < to)
		*ending = to;
}

void
ending_lost(enum ending *ending)
{
	ending_reach(ending, *ending >= ENDING_CLOSING ? ENDING_CLOSED : ENDING_STOPPED);
}
