/* SPDX-License-Identifier: MIT */
/*
 * ending - ranks the ways in which a run that takes messages can end; no I/O
 *
 * The first of these that applies decides:
 *
 *	an error	its own status, but 75 if there is a doubt and that status would deny it
 *	a doubt		75 (EX_TEMPFAIL)
 *	SIGINT		the process ends by that signal
 *	the result	the program judges whether it has done what was asked
 *
 * A doubt is a message with an unknown fate: its ack may be lost, the queue may drop it, or it may be a duplicate.
 */
#ifndef LOOP_ENDING_H
#define LOOP_ENDING_H

struct ending {
	enum { ENDING_BY_ERROR, ENDING_IN_DOUBT, ENDING_BY_SIGINT, ENDING_BY_RESULT } kind;
	int	 status;	/* EX_OK for the last two */
};

/* `error' is an exit status or EX_OK.  `sig' is the signal that has stopped the run, or 0. */
struct ending ending_decide(int error, bool doubt, int sig);
/* Whether this status tells a script that the run fell short, but that nothing is in doubt. */
bool	ending_denies_doubt(int status);

#endif
