/* SPDX-License-Identifier: MIT */
/* output_file - the temporary file that takes a command's standard output for --collect, --reply and --forward */
#ifndef OUTPUT_FILE_H
#define OUTPUT_FILE_H

#include <rmq.h>

enum { OUTPUT_FILE_BLOCK = 4096 };	/* a file cannot grow by this much unless its folder has a free block */

const char *output_file_folder(void);
/* Returns a file without a name, and its command's descriptor in `writer'.  Neither is inherited.  -1: see errno. */
int	output_file_open(int *writer);
int64_t	output_file_size(int file);	/* -1: see errno */
/*
 * Tests whether the file can take `size' more bytes, up to OUTPUT_FILE_BLOCK, and leaves it as it was.  Returns 0 or an
 * errno value.  The file's command must have ended.
 */
int	output_file_probe(int file, size_t size);
/* For a running command and a full folder: true if it has tried to write, and the file's last block has no room. */
bool	output_file_may_be_cut(int file);

#endif
