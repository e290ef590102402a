/* SPDX-License-Identifier: MIT */
/*
 * requests - decides for rpc-call -l which line is sent, printed or rejected next, and the exit status; does no I/O
 *
 * Every line passes through three lists, with or without a reply:
 *
 *	waiting		for its reply, or for that of an earlier line
 *	due		to be printed
 *	printed		until its output is completely written
 *
 * A gapless run, which has a checkpoint, prints nothing from the first line that a later run must send again.
 */
#ifndef RPC_REQUESTS_H
#define RPC_REQUESTS_H

#include <sys/queue.h>

#include <rmq.h>

enum { REQUESTS_MIN_SIZE = 1024 };	/* the bytes that a held reply counts at least, with its line */
enum { REQUESTS_BUCKETS = 4096 };

enum request_state {
	REQUEST_UNANSWERED,
	REQUEST_UNDELIVERED,
	REQUEST_SKIPPED,	/* has no reply, but counts as answered and failed, so it leaves no gap */
	REQUEST_FAILED,
	REQUEST_SUCCEEDED
};

struct request {
	TAILQ_ENTRY(request) order;
	LIST_ENTRY(request) bucket;	/* while it is unanswered */
	uint64_t	 number;	/* of its line */
	uint64_t	 end;		/* the offset of the next line */
	uint64_t	 cookie;	/* of its output, or else of the output before it; UINT64_MAX from a gap on */
	enum request_state state;
	bool		 rejected;	/* set by requests_next_done() */
	struct rmq_delivery reply;
	char		*reply_bytes;	/* the memory of the reply, or NULL */
	size_t		 len;
	char		 line[];
};

struct requests {
	TAILQ_HEAD(request_list, request) waiting, due, printed;
	LIST_HEAD(, request) buckets[REQUESTS_BUCKETS];
	uint64_t	 window, last_cookie;
	uint64_t	 newest_reply;	/* the highest line number that has a reply */
	bool		 unordered, gapless;
	bool		 has_gap;	/* in a gapless run, an unanswered or undelivered line has become due */
	bool		 stopped;	/* nothing more is sent */
	bool		 closed;	/* no more replies are awaited */
	int		 error;		/* the exit status of the gravest error, or 0 */
	size_t		 held_bytes;
	uint64_t	 unanswered, undelivered, answered;	/* each line counts in one of these */
	uint64_t	 succeeded, failed;			/* answered, and completely written */
};

void	requests_init(struct requests *q, uint64_t window, bool unordered, bool gapless);
bool	requests_may_send(const struct requests *q);
struct request *requests_add(struct requests *q, uint64_t number, struct rmq_bytes line);	/* NULL: no memory */
struct request *requests_find(const struct requests *q, uint64_t number);	/* NULL unless its reply is awaited */
const struct request *requests_oldest(const struct requests *q);		/* the first whose reply is awaited */
/* Ends the wait for a request.  For an answered one, set its reply first. */
void	requests_settle(struct requests *q, struct request *r, enum request_state state);
void	requests_skip_overtaken(struct requests *q);	/* skips each unanswered line before one with a reply */
void	requests_stop(struct requests *q, int error);	/* stops sending; the error is 0 at the end of the input */
void	requests_close(struct requests *q);		/* gives up the unanswered, so that held replies become due */

struct request *requests_next_due(struct requests *q);	/* returns the next request with a reply to print, or NULL */
/*
 * Removes and returns the next request whose output is written up to this cookie, or NULL.  If the output is abandoned
 * after requests_close(), it returns all others too.  The caller frees the request and its reply.
 */
struct request *requests_next_done(struct requests *q, uint64_t written, bool abandoned);
bool	requests_are_empty(const struct requests *q);
bool	requests_are_done(const struct requests *q);
/* The status, unless a signal ends the run.  `withheld' unanswered requests never left this host. */
int	requests_status(const struct requests *q, uint64_t withheld, bool input_remains);

#endif
