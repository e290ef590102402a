/* SPDX-License-Identifier: MIT */
/* Lets a test with many inputs try a seeded sample of them, or all of them if its argument is --whole. */
#ifndef SAMPLE_H
#define SAMPLE_H

#include <string.h>

#include "seeded.h"

static bool sample_is_whole;

static inline void
sample_init(int argc, char **argv)
{
	sample_is_whole = argc > 1 && strcmp(argv[1], "--whole") == 0;
}

/* Whether to try the next input, in a sample that has about one of every `count'. */
static inline bool
sample_one_in(unsigned count)
{
	return sample_is_whole || seeded_below(count) == 0;
}

#endif
