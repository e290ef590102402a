/* SPDX-License-Identifier: MIT */
/* encoding - recognises what editors and Windows do to a text file: a BOM, UTF-16 or UTF-32, CRLF line ends */
#ifndef ENCODING_H
#define ENCODING_H

#include <stddef.h>

/* The length of the UTF-8 byte order mark that the text starts with: 3, or 0 if there is none. */
size_t	encoding_bom_length(const void *text, size_t len);

/*
 * If the text starts with the byte order mark of UTF-16 or UTF-32, returns the cause and the remedy, to follow
 * "cannot read FILE: ".  Returns NULL for anything else.
 */
const char *encoding_problem(const void *text, size_t len);

/* The length of a line without its final LF, CRLF or CR. */
size_t	encoding_line_length(const void *line, size_t len);

#endif
