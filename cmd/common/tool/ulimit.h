/* SPDX-License-Identifier: MIT */
/* ulimit - names the resource limit behind an error */
#ifndef ULIMIT_H
#define ULIMIT_H

/* Like strerror(), for a command that cannot be started.  The text is valid until the next call. */
const char	*ulimit_strerror(int error);

#endif
