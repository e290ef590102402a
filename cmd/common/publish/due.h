/* SPDX-License-Identifier: MIT */
/* due - when a message is to arrive, as users say: --delay, --at */
#ifndef DUE_H
#define DUE_H

#include "tool/opt.h"

enum { DUE_DAYS = 97 };	/* from now at most */

/* --delay, --at */
extern const struct opt opt_due[];

bool	due_later(void);		/* one of them was given */
unsigned due_seconds(void);		/* from now, rounded up; 0: at once */

#endif
