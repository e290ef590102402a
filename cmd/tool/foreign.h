/* SPDX-License-Identifier: MIT */
/* foreign - hints for the options of amqp-tools that these programs do not have */
#ifndef FOREIGN_H
#define FOREIGN_H

#include "tool/opt.h"

/* Returns a group of refused options for a command such as "worker" or "queue declare"; never NULL. */
const struct opt *foreign_options(const char *command);

#endif
