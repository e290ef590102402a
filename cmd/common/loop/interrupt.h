/* SPDX-License-Identifier: MIT */
/*
 * interrupt - what SIGINT, SIGTERM and SIGHUP mean to a program that has messages to settle
 *
 * The first of them asks for an orderly stop, and decides how the process ends.  Each further one asks to stop waiting.
 * loop_signal() leaves out one that only echoes the first.
 */
#ifndef LOOP_INTERRUPT_H
#define LOOP_INTERRUPT_H

#include <stdint.h>

/* All zero until a signal has come. */
struct interrupt {
	int		 signal;	/* the first one */
	int64_t		 at;		/* when that came */
	unsigned	 repeats;
};

/* Returns true for the first signal. */
static inline bool
interrupt_note(struct interrupt *i, int sig, int64_t now)
{
	if (i->signal != 0) {
		i->repeats++;
		return false;
	}
	*i = (struct interrupt){ .signal = sig, .at = now };
	return true;
}

#endif
