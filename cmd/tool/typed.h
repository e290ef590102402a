/* SPDX-License-Identifier: MIT */
/* typed - tells a command that was typed at a prompt from one in a script, even if that runs on a terminal */
#ifndef TYPED_H
#define TYPED_H

#include <stdbool.h>

/* A foreground job outside its parent's process group, which $_ names.  False in doubt. */
bool	typed_command(void);

#endif
