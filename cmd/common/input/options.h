/* SPDX-License-Identifier: MIT */
/* input/options - where messages to send come from, as its users say */
#ifndef INPUT_OPTIONS_H
#define INPUT_OPTIONS_H

#include <stdint.h>

#include <rmq.h>

#include "tool/opt.h"

/* -b, -l, -0, -D, -J, --multiline, -f, --follow, --max-message */
extern const struct opt opt_input[];
extern const struct opt opt_key[];	/* -K and --routing-key-from, for senders to an exchange */

enum { INPUT_FOLLOW_NO = -1, INPUT_FOLLOW_FOREVER, INPUT_FOLLOW_ONCE };

struct input_options {
	const char	*body;		/* -b */
	const char	*file;		/* -f */
	const char	*multiline;	/* the pattern of a message's first line, or NULL */
	int		 follow;
	bool		 lines;		/* -l, -0, -D, -J, -K or --routing-key-from */
	bool		 json;		/* -J: each is an envelope */
	unsigned char	 delimiter;
	bool		 crlf;		/* -D '\r\n' */
	bool		 binary;	/* -0, or -D with one byte: the input need not be text */
	bool		 always_hint;	/* of CRLF and a BOM, also without a terminal */
	bool		 only_lines;	/* -D is no option of the input, so no hint suggests it */
	const char	*key_option;	/* the option by which each record contains its routing key, or NULL */
	const char	*key_path;	/* --routing-key-from */
	struct rmq_bytes key_delimiter;
	int64_t		 max_message;
};
extern struct input_options input_options;

#endif
