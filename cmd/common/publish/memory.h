/* SPDX-License-Identifier: MIT */
#ifndef PUBLISH_MEMORY_H
#define PUBLISH_MEMORY_H

#include <stddef.h>

/*
 * A message of this size is about to be kept until it is confirmed, and more will follow.  Large ones fill tens of MB,
 * which in pages of 4 kB cost the processor more than copying them; Linux has larger pages for who asks:
 * https://docs.kernel.org/admin-guide/mm/transhuge.html
 * Nothing happens under a memory limit below 256 MiB, where the window is too small to fill them.
 */
void	memory_expect(size_t size);

#endif
