/* SPDX-License-Identifier: MIT */
/* Pseudo-random numbers for property tests: the same sequence on every run and system (xorshift64). */
#ifndef SEEDED_H
#define SEEDED_H

#include <stdint.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define PICK(array) ((array)[seeded_below(COUNT(array))])

static inline int64_t
seeded_below(uint64_t limit)
{
	static uint64_t state = UINT64_C(0x9e3779b97f4a7c15);

	state ^= state << 13;
	state ^= state >> 7;
	state ^= state << 17;
	return (int64_t)(state % limit);
}

#endif
