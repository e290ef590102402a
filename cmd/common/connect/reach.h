/* SPDX-License-Identifier: MIT */
/* reach - what people hear of the first connection: with -v that it stands, on a terminal also that it is late */
#ifndef REACH_H
#define REACH_H

#include <rmq.h>

/* For the loop: when to look although nothing happens (negative: never), and to look at the program's first session. */
int64_t	reach_time(void);
void	reach_look(const struct rmq *mq, bool verbose);
void	reach_always_warn(void);	/* of a late connection, also without a terminal */
void	reach_never_warn(void);	/* for a connection that the command can do without */

#endif
