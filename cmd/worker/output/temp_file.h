/* SPDX-License-Identifier: MIT */
/* temp_file - the temporary file that takes a command's standard output for --collect, --reply and --forward */
#ifndef TEMP_FILE_H
#define TEMP_FILE_H

#include <rmq.h>

enum { TEMP_FILE_BLOCK = 4096 };	/* a file cannot grow by this much unless its folder has a free block */
enum { TEMP_FILE_PATH = 32 };

struct temp_file {
	int	 fd;
	bool	 takes_leases;	/* `fd' is then read-only, and temp_file_has_writer() works */
};

/* Each error is an errno value, or 0. */
struct temp_file_probe {
	int	 block_error;	/* the file cannot grow by TEMP_FILE_BLOCK */
	int	 content_error;	/* its contents may be wrong: it takes no further byte, or the probe's bytes remain */
	bool	 failure_sets_time;	/* its failed write has set the modification time, so a command's would */
};

const char *temp_file_folder(void);
/* Creates a file without a name, and sets its command's descriptor.  Neither is inherited.  False: see errno. */
bool	temp_file_open(struct temp_file *file, int *writer);
void	temp_file_path(int fd, char path[TEMP_FILE_PATH]);	/* by which Linux finds a file without a name */
int64_t	temp_file_size(const struct temp_file *file);	/* -1: see errno */
/* True if some process is known to have the file open for writing.  Only Linux tells, and not on every file system. */
bool	temp_file_has_writer(const struct temp_file *file);
/* Appends a block to the file, and removes it again.  The file's command must have ended. */
struct temp_file_probe temp_file_probe(const struct temp_file *file);
/* True if it is known that nobody has tried to write to it.  An empty file may have had a write that failed. */
bool	temp_file_is_untouched(const struct temp_file *file);
/*
 * For a running command, after the probe of another file has `failed': true if the command may have tried to write,
 * and its last block has no room.
 */
bool	temp_file_may_be_cut(const struct temp_file *file, const struct temp_file_probe *failed);

#endif
