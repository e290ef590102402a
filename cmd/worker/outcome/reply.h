/* SPDX-License-Identifier: MIT */
/*
 * reply - answers a request, and acknowledges it once the reply is confirmed, whatever became of its job
 *
 * The reply goes to the request's reply-to address, with its correlation-id, or else its message-id as that.  The body
 * is the job's standard output, and the headers are those of -H and of message/outcome.h.
 *
 * RabbitMQ 3.10 and 4.0 close the connection for some addresses that begin with amq.rabbitmq.reply-to.  A reply that
 * was in flight when the connection was lost is therefore resent alone, and is given up if that happens again.
 *
 * All replies share one connection, so one that its queue does not take holds up the others.  It gets a warning.
 */
#ifndef REPLY_H
#define REPLY_H

#include "worker/outcome/outcome.h"

char	**reply_tutorial_command(void);		/* returns the tutorial's Fibonacci command, the server's default */

struct reply *reply_new(const struct rmq_properties *request);	/* NULL: no memory */
void	reply_with_result(struct outcomes *o, struct task *t);
/* Replies with `error' to a request whose job never ran. */
void	reply_with_error(struct outcomes *o, struct task *t, const char *error);
void	reply_run(struct outcomes *o);	/* call in each loop iteration */
int64_t	reply_deadline(const struct outcomes *o);	/* when reply_run() is due at the latest; -1: never */

#endif
