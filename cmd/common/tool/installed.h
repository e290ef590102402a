/* SPDX-License-Identifier: MIT */
/*
 * installed - the names of the installed programs, and their manual pages
 *
 * Paths are relative to the executable, so a build folder and a moved installation work.  MANPATH is not searched:
 * "worker" and "expect" there may belong to other packages.  Results are valid until the next call.
 */
#ifndef INSTALLED_H
#define INSTALLED_H

/* Returns the prefix with which this program is installed, such as "amqp-", or "". */
const char *installed_prefix(const char *name);

/* Returns a program's name without its directory and the installation's prefix. */
const char *installed_plain_name(const char *argv0);

/* Gives this process the name that ps(1) and pkill(1) would see for the program's own executable. */
void	installed_name_process(const char *name);

/*
 * Returns the path of the manual page of a program or help topic ("tutorial", "rmq-tools"), or NULL.  argv0 locates the
 * executable where /proc/self/exe does not exist.
 */
const char *installed_page(const char *argv0, const char *name);

#endif
