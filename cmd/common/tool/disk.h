/* SPDX-License-Identifier: MIT */
/* disk - writes, syncs and locks files, and classifies the result; errno is set unless that is DISK_DONE */
#ifndef TOOL_DISK_H
#define TOOL_DISK_H

#include <sys/types.h>

/* These go on after a short write or a signal.  They return the bytes written; if that is too few, errno says why. */
[[nodiscard]] size_t disk_write(int fd, const void *data, size_t len);
[[nodiscard]] size_t disk_write_at(int fd, const void *data, size_t len, off_t offset);

/* DISK_BUSY means that another process holds the lock.  A failed sync may have dropped the data, so never retry it. */
enum disk_result { DISK_DONE, DISK_BUSY, DISK_UNSUPPORTED, DISK_FAILED };

enum disk_result disk_sync(int fd);
enum disk_result disk_sync_data(int fd);
enum disk_result disk_sync_name(const char *path);	/* syncs the directory before the path's last slash */
enum disk_result disk_lock(int fd, int kind);		/* LOCK_EX or LOCK_SH; never waits */
/* Closes a duplicate of fd, because some mounts store data only at a close.  Returns false if that close fails. */
bool	disk_flush(int fd);
/* Whether an errno value reports a failure of the system, and so does not tell that a file is missing or forbidden. */
bool	disk_is_failure(int error);

#endif
