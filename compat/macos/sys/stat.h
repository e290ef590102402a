/* SPDX-License-Identifier: MIT */
/* POSIX's names for a file's times. */
#ifndef COMPAT_MACOS_SYS_STAT_H
#define COMPAT_MACOS_SYS_STAT_H

#include_next <sys/stat.h>

#define st_atim st_atimespec
#define st_ctim st_ctimespec
#define st_mtim st_mtimespec

#endif
