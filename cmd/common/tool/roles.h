/* SPDX-License-Identifier: MIT */
/* roles - checks that a regular file which the program replaces, such as a report, is none of its other files */
#ifndef TOOL_ROLES_H
#define TOOL_ROLES_H

#include "tool/opt.h"

/*
 * Compares the file of each option that has `replaces' set with those of the other options, and with the standard
 * descriptors.  The files need not exist yet.  Returns false, and sets error->text, if two are the same.
 */
bool	roles_check(struct opt_error *error);

#endif
