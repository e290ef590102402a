/* SPDX-License-Identifier: MIT */
/*
 * installed - the programs and manual pages that belong to the running program
 *
 * Paths are relative to the executable, so a build folder and a moved installation work.  PATH is not searched:
 * "worker" and "expect" there may belong to other packages.  Results are valid until the next call.
 */
#ifndef INSTALLED_H
#define INSTALLED_H

/* Returns what the installation puts before a program's name. */
const char *installed_prefix(const char *name);

/* Returns the path of a program, named without the installation's prefix.  argv0 is used where /proc is missing. */
const char *installed_program(const char *argv0, const char *name);

/* Returns the path of the page of a program or a topic ("tutorial", "rmq-tools"), or NULL. */
const char *installed_page(const char *argv0, const char *name);

#endif
