/* SPDX-License-Identifier: MIT */
/* output_file - the temporary file that takes a command's standard output for --collect, --reply and --forward */
#ifndef OUTPUT_FILE_H
#define OUTPUT_FILE_H

#include <rmq.h>

const char *output_file_folder(void);
int	output_file_open(void);	/* the file has no name, and is not inherited; -1: see errno */
/*
 * Tests whether the file can take another byte, and leaves it as it was.  If it cannot, a command that ignores its
 * write errors may have lost output.  Returns 0 or an errno value.
 */
int	output_file_probe(int file);
/* Reads the whole file into an empty buffer.  Fails with RMQ_BAD_RECORD if it has more than RESULT_MAX_OUTPUT bytes. */
bool	output_file_read(int file, struct rmq_buffer *text, struct rmq_error *error);

#endif
