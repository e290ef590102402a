/* SPDX-License-Identifier: MIT */
/* ancestor - whether a pipe leads to a process that may be waiting for this one */
#ifndef OUTPUT_ANCESTOR_H
#define OUTPUT_ANCESTOR_H

#include <stdbool.h>

/* True if an ancestor has the pipe open for reading, or if /proc does not show the parent's descriptors. */
bool	ancestor_reads_pipe(int fd);

#endif
