/* SPDX-License-Identifier: MIT */
/* terminal - prints JSON so that it is safe on a terminal and still valid */
#ifndef OUTPUT_TERMINAL_H
#define OUTPUT_TERMINAL_H

#include "output/output.h"

/* Like output_show() for one line of JSON in UTF-8, but what the terminal cannot show becomes a \u escape. */
void	terminal_show_json(struct output *out, struct rmq_bytes json);

#endif
