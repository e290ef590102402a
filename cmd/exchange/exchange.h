/* SPDX-License-Identifier: MIT */
/* exchange - the options of each command, and what it does with its operands: the exit status */
#ifndef EXCHANGE_H
#define EXCHANGE_H

#include "tool/opt.h"

extern const struct opt exchange_declare_options[], exchange_delete_options[], exchange_list_options[],
    exchange_route_options[];

int	exchange_declare(char **operands);
int	exchange_bind(char **operands);
int	exchange_unbind(char **operands);
int	exchange_delete(char **operands);
int	exchange_list(char **operands);
int	exchange_route(char **operands);
int	exchange_stat(char **operands);

/* The default exchange has no name: nobody declares, binds or deletes it. */
void	exchange_check(const char *name);	/* exits 64 */

#endif
