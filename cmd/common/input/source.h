/* SPDX-License-Identifier: MIT */
/* source - where a sender's messages come from: operands, options, defaults */
#ifndef SOURCE_H
#define SOURCE_H

#include "input/input.h"

/*
 * The operands joined by blanks; or the text of -b; or the input that "-" and the options of
 * opt_input ask for; or the default text.  Exits 64,
 * 65 or 66 with a message if that cannot be.  A file to follow is only named, not opened.
 */
void	source_open(struct input *, const char *default_text, int argc, char *argv[]);
/* Exits with status 65 if lines or JSON are to be read from `fd', and it is a regular file that is compressed. */
void	source_refuse_compressed(const struct input *in, int fd);
/* Is it one message that needs nothing to be waited for but the broker? */
bool	source_is_one_shot(void);
/* "line 3 of standard input": the record of that number, from 1 on. */
const char *source_place(const struct input *, uint64_t number);
const char *source_line(const struct input *in, uint64_t line);	/* the same, if the line is known */
/* Points out a CR or a BOM that -l keeps (on a terminal only), and input that has another delimiter than ours. */
void	source_hint(const struct input *in, struct rmq_bytes first);
/* For -0: warns of the first record that worker -I would change, wherever source_hint() gives hints. */
void	source_check_name(const struct input *in, struct rmq_bytes record);
/* For --multiline: warns once if the last record was split because of its length. */
void	source_check_split(const struct input *in);
/* For --multiline: call it for each record.  Warns once if the pattern has matched none of the first 100 lines. */
void	source_check_match(const struct input *in, struct rmq_bytes record);
/* Gives that warning at the end of a shorter input of several lines. */
void	source_check_match_at_end(const struct input *in);

#endif
