/* SPDX-License-Identifier: MIT */
/*
 * pretty - untrusted text, JSON and binary data, laid out for a person
 *
 * Everything is escaped, also in a pipe or file, and each further line is indented, so that a message can neither
 * drive a terminal nor imitate the lines around it.
 */
#ifndef OUTPUT_PRETTY_H
#define OUTPUT_PRETTY_H

#include <rmq.h>

#include "output/output.h"

enum pretty_style { PRETTY_PLAIN, PRETTY_TITLE, PRETTY_LABEL, PRETTY_NAME, PRETTY_ALERT };
enum pretty_kind { PRETTY_TEXT, PRETTY_JSON, PRETTY_BINARY };

void	pretty_style(struct output *out, enum pretty_style style);	/* no effect without colour */
void	pretty_printf(struct output *out, const char *format, ...)
	    __attribute__((format(printf, 2, 3)));			/* trusted, and under 128 bytes */
void	pretty_newline(struct output *out, int indent);
void	pretty_word(struct output *out, struct rmq_bytes text);		/* on one line, whatever it holds */
enum pretty_kind pretty_kind_of(struct rmq_bytes data);
/* Starts at the present column, which is `indent` unless the data fits one line, and ends without a newline. */
void	pretty_data(struct output *out, struct rmq_bytes data, enum pretty_kind kind, int indent);

#endif
