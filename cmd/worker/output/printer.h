/* SPDX-License-Identifier: MIT */
/*
 * printer - writes what jobs have written to the worker's standard output and error
 *
 * A printout is the standard output of one job on its way.  It comes from a pipe, line by line, or from a captured
 * output, in one piece once that is complete.  It must be written, and read if standard output is a pipe, before its
 * message is settled.  If standard output cannot be written, the printouts are lost, and the worker stops.
 *
 * Resident handlers share their pipes among jobs.  The printout of such a job is all that the output has been given
 * when the job ends, and it only has to be written.
 *
 * Nobody waits for standard error, and what cannot be written there is dropped.
 */
#ifndef WORKER_PRINTER_H
#define WORKER_PRINTER_H

#include <sys/queue.h>

#include "worker/control/shutdown.h"
#include "worker/output/pipes.h"

#define PRINTER_DELETING_STOP "stopping, which can delete the queue with its messages"

enum printer_mode {
	PRINT_NOTHING,	/* the worker leaves its standard output to the commands */
	PRINT_CHAT,	/* the status lines of a worker without a command */
	PRINT_HANDLERS,	/* what resident handlers write; see also relay.h */
	PRINT_JOBS	/* printouts */
};

struct printer_config {
	enum printer_mode mode;
	bool		 by_line;		/* a line must stay whole, rather than a job's whole output */
	bool		 ends_by_itself;	/* the worker has a limit, or stops when its work is done */
	struct shutdown	*shutdown;
};

struct printout;
TAILQ_HEAD(printouts, printout);

/* Resident handlers and the simulated work write to `out', `err' and `pipes' by themselves. */
struct printer {
	struct printer_config config;
	struct output	 out, err;	/* `out' is not open with PRINT_NOTHING */
	struct pipes	 pipes;
	struct printouts running, ended;	/* `ended' is in the order of the jobs' ends */
	uint64_t	 last_cookie;
	bool		 stop_deletes_queue;	/* set by the caller, as far as it knows */
	bool		 failed;	/* an error of `out' has been handled */
};

void	printer_open(struct printer *printer, const struct printer_config *config);
void	printer_close(struct printer *printer);		/* all printouts must have been freed */
void	printer_chat(struct printer *printer, const char *line);	/* does nothing without PRINT_CHAT */

/*
 * These begin a printout, with `tag' before each line unless that is NULL.  They return NULL and set errno on failure.
 * `writer' is set to the command's end of the pipe, which the caller closes.  `captured' must outlive its printout.
 */
struct printout *printer_add_pipe(struct printer *printer, void *owner, const char *tag, int *writer);
struct printout *printer_add_captured(struct printer *printer, void *owner, const char *tag,
	    const struct captured *captured);
struct printout *printer_add_request(struct printer *printer, void *owner);	/* for PRINT_HANDLERS */
/* Call when a job has ended.  Returns true if its owner must wait for printer_next_finished(). */
bool	printer_job_ended(struct printout *printout);
bool	printer_has_lost(const struct printout *printout);	/* it can never be written whole */
int64_t	printer_job_size(const struct printout *printout);	/* its bytes so far, without tags; -1: unknown */
void	printer_remove(struct printout *printout);		/* accepts NULL */

void	printer_run(struct printer *printer);			/* call in each loop iteration */
void	*printer_next_finished(struct printer *printer);	/* the owner of a written or lost printout, or NULL */
bool	printer_is_blocked(const struct printer *printer);	/* errors or handlers' lines have no room for now */
bool	printer_has_pending(const struct printer *printer);	/* the errors of ended commands are not all written */
bool	printer_may_get_more(const struct printer *printer);	/* some pipe is open, or its bytes are not written */
bool	printer_is_held_up(const struct printer *printer);	/* whether lines wait for a slow reader */
void	printer_close_pipes(struct printer *printer);		/* writes their unfinished lines, if there is room */

/*
 * Returns the descriptors to poll, and their number in `nfds'; the first `before' of them are left to the caller.
 * Returns NULL if there is no memory.  After poll(), call printer_polled() with the same `before'.
 */
struct pollfd *printer_prepare(struct printer *printer, size_t before, size_t *nfds);
void	printer_polled(struct printer *printer, size_t before);
int64_t	printer_deadline(const struct printer *printer);	/* -1: none */

#endif
