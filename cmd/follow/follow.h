/* SPDX-License-Identifier: MIT */
/*
 * follow - feeds an input from a log file that grows and is rotated
 *
 * The input reads one segment at a time, and moves to another only when none of its records is in flight.  So offsets
 * and line numbers are always those of one file, and a checkpoint has one confirmed position for each.
 */
#ifndef FOLLOW_H
#define FOLLOW_H

#include "input/input.h"
#include "tool/state.h"

struct follow;

/* What the caller can take now. */
enum follow_demand {
	FOLLOW_NOTHING,
	FOLLOW_REST_OF_RECORD,	/* a part of one was consumed */
	FOLLOW_SAME_FILE,	/* records are in flight */
	FOLLOW_ANY_FILE
};

/* Follows in->name, a file or a glob; once: only to its present end.  Exits 64, 66 or 71 with a message on failure. */
struct follow *follow_open(struct input *in, bool once);
/* Exits 64 with a message if this existing file, which the sender writes, is one of the log's.  NULL is fine. */
void	follow_refuse_output(const struct follow *f, const char *path, const char *option);
/* Goes on from what state_open() returned.  Exits 78 with a message if that is not a checkpoint. */
void	follow_resume(struct follow *f, const struct state *state, struct json_t *json);
/* Finds the files.  Exits 66 with a message if their directory cannot be read. */
void	follow_start(struct follow *f);

/*
 * For each turn of the loop: notices rotations, and reads if there is demand.  A failure is left in in->error.  Returns
 * false if there is nothing new for input_next().
 */
bool	follow_step(struct follow *f, enum follow_demand demand);
int	follow_fd(const struct follow *f);	/* to poll before the next step, or -1 */
int64_t	follow_time(const struct follow *f);	/* of the next step at the latest */
void	follow_notified(struct follow *f);	/* the descriptor was readable */
bool	follow_is_done(const struct follow *f);	/* once: everything was read */

/* All before this position of the file that the input reads now is confirmed. */
void	follow_confirm(struct follow *f, struct input_position position);
bool	follow_is_saved(const struct follow *f);
bool	follow_save(struct follow *f, struct state *state);	/* false: errno tells why */
void	follow_close(struct follow *f);		/* NULL is fine */

#endif
