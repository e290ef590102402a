/* SPDX-License-Identifier: MIT */
/* repeat - writes the options that chose the broker and the login, for a command that a message advises */
#ifndef CONNECT_REPEAT_H
#define CONNECT_REPEAT_H

#include "connect/overrides.h"
#include "connect/renewal.h"
#include "tool/opt.h"

/* What the command line has given. */
struct repeat_source {
	const struct opt_list		*urls;
	const char			*context;	/* or NULL */
	const struct overrides		*overrides;
	const struct password_from	*password;
	const char			*sasl;		/* or NULL */
	bool				 may_write;	/* --read-only=no */
};

/* Each option follows a space, and --ask-password stands in for a secret.  Free the result; NULL: no memory. */
char	*repeat_options(const struct repeat_source *from);

#endif
