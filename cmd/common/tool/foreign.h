/* SPDX-License-Identifier: MIT */
/* foreign - advice for options that users know from other tools, such as amqp-tools, and that ours do not have */
#ifndef FOREIGN_H
#define FOREIGN_H

#include "tool/opt.h"

/* Returns the table of options that `command', such as "queue declare", refuses with advice; never NULL. */
const struct opt *foreign_options(const char *command);

#endif
