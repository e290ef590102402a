/* SPDX-License-Identifier: MIT */
/* grid - queues as an aligned table for a terminal */
#ifndef GRID_H
#define GRID_H

#include <stdio.h>

#include "queue/row.h"
#include "queue/trend.h"

struct grid {
	const struct row	*rows;
	const struct trend	*trends;	/* each row's recent queue depths, or NULL */
	size_t			 count;
	bool			 amqp_only;	/* leave out what only the management API knows */
	int			 max_width;	/* columns are dropped and names shortened to fit; 0: no limit */
};

void	grid_print(FILE *out, const struct grid *grid);

#endif
