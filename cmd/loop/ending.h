/* SPDX-License-Identifier: MIT */
/* ending - how far a consumer is on its way to the end */
#ifndef ENDING_H
#define ENDING_H

enum ending {
	ENDING_NOT,
	ENDING_STOPPING,	/* the broker is to send no more */
	ENDING_STOPPED,		/* and does not */
	ENDING_CLOSING,		/* all is settled, and the goodbye is said */
	ENDING_CLOSED
};

void	ending_reach(enum ending *, enum ending);	/* it never goes back */
void	ending_lost(enum ending *);	/* the connection: nothing more comes, and no answer to the goodbye */

#endif
