/* SPDX-License-Identifier: MIT */
/* table - what workers answered: for people on a terminal, else a line for each worker */
#ifndef TABLE_H
#define TABLE_H

#include <stdio.h>

struct json_t;		/* jansson's */

void	table_sort(struct json_t *answers);
void	table_print(FILE *, const struct json_t *answers, bool for_people);
void	table_print_json(FILE *, const struct json_t *answers, bool for_people);

#endif
