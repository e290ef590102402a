/* SPDX-License-Identifier: MIT */
/* records - what is known of each record that is under way, by its number from 1 on */
#ifndef RECORDS_H
#define RECORDS_H

#include <stddef.h>
#include <stdint.h>

#include "input/input.h"

struct input_record {
	struct input_position end;	/* where in the input */
	uint64_t	 kept_end;	/* and in what is kept for the reject file */
	bool		 returned;	/* its message came back */
	bool		 given_up;
};

struct records {
	struct input_record	*ring;
	size_t		 size;		/* a power of two */
};

/* Nobody will ask for records before `oldest`.  false: no memory. */
bool	 records_put(struct records *, uint64_t number, struct input_position end, uint64_t oldest);
struct input_record *records_at(const struct records *, uint64_t number);	/* which was put */
void	 records_free(struct records *);

#endif
