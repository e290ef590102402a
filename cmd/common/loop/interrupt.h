/* SPDX-License-Identifier: MIT */
/*
 * interrupt - what SIGINT, SIGTERM and SIGHUP mean to a program that has messages to settle
 *
 * The first of them asks for an orderly stop, and decides how the process ends.  Each further one asks to stop waiting.
 * loop_signal() leaves out one that only echoes the first.
 */
#ifndef LOOP_INTERRUPT_H
#define LOOP_INTERRUPT_H

/* All zero until a signal has come. */
struct interrupt {
	int		 signal;	/* the first one */
	unsigned	 repeats;
};

/* Returns true for the first signal. */
static inline bool
interrupt_note(struct interrupt *i, int sig)
{
	if (i->signal != 0) {
		i->repeats++;
		return false;
	}
	i->signal = sig;
	return true;
}

#endif
