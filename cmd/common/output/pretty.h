/* SPDX-License-Identifier: MIT */
/*
 * pretty - lays out untrusted text, JSON and binary data for a person
 *
 * Everything is escaped, also in a pipe or file, and continuation lines are indented, so that a message can neither
 * control a terminal nor imitate the lines around it.
 */
#ifndef OUTPUT_PRETTY_H
#define OUTPUT_PRETTY_H

#include <rmq.h>

#include "output/output.h"

enum pretty_style { PRETTY_PLAIN, PRETTY_TITLE, PRETTY_LABEL, PRETTY_NAME, PRETTY_ALERT };
enum pretty_kind { PRETTY_TEXT, PRETTY_JSON, PRETTY_BINARY };

void	pretty_style(struct output *out, enum pretty_style style);	/* does nothing if colour is off */
void	pretty_printf(struct output *out, const char *format, ...)
	    __attribute__((format(printf, 2, 3)));			/* unescaped; cut at 127 bytes */
void	pretty_newline(struct output *out, int indent);
void	pretty_word(struct output *out, struct rmq_bytes text);		/* escapes it so that it takes one line */
enum pretty_kind pretty_kind_of(struct rmq_bytes data);
/* Prints data without a final newline.  The cursor must be at column `indent', unless the data fits on one line. */
void	pretty_data(struct output *out, struct rmq_bytes data, enum pretty_kind kind, int indent);

#endif
