/* SPDX-License-Identifier: MIT */
/* version - what the broker is able to do by its version */
#ifndef VERSION_H
#define VERSION_H

#include <rmq.h>

bool	version_reaches(const struct rmq *, unsigned long major, unsigned long minor);

#endif
