/* SPDX-License-Identifier: MIT */
/*
 * ini - the syntax of the configuration file
 *
 * inih is not used because it reads existing files differently: an indented line continues the previous value,
 * ':' separates a name from its value, and " ;" cuts a command short.  These rules and its limit of 200 bytes a line,
 * too few for a token, can be changed at run time only in some distributions' builds.
 */
#ifndef INI_H
#define INI_H

#include <stddef.h>

enum ini_kind { INI_SECTION, INI_SETTING, INI_MALFORMED };

struct ini_line {
	enum ini_kind	 kind;
	size_t		 number;	/* the line number, counted from 1 */
	char		*name;		/* NULL in a malformed line or section header */
	char		*value;		/* as written, see ini_value(); NULL if there is no '=' */
};

/*
 * Parses the next line of `*text' that is neither blank nor a comment; the text is modified and `*text' advanced. Zero
 * `line' before the first call, and pass the same one each time.  Returns false at the end of the text.
 */
bool	 ini_next(char **text, struct ini_line *line);

/*
 * Removes the quotes around a value and the comment after it, in place.  In an unquoted value, a comment starts at a
 * '#' or ';' that is a word by itself; with `free_text', an unquoted value has no comment.
 */
char	*ini_value(char *value, bool free_text);

#endif
