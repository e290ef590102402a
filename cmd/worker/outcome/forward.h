/* SPDX-License-Identifier: MIT */
/*
 * forward - publishes the output of a successful job, and acknowledges its message once all of that is confirmed
 *
 *	worker/output/parts.h	which messages the output makes, and which of them are unconfirmed
 *	derive.h		their properties
 *	downstream.h		the queue, and whether it takes messages
 *
 * A task is TASK_FORWARDING meanwhile.  It needs no job slot, but keeps its --order-by key.  It leaves that state in
 * one of three ways:
 *
 *  - Every part is confirmed, and the job has succeeded.
 *  - The broker can never take a part, and the job has failed with status 65.
 *  - The worker stops first, and requeues the message.
 *
 * Any other trouble is no fault of the job, so the output waits.  It does so even if the broker takes the message back,
 * whose redelivery is then treated like that of a running job.
 */
#ifndef FORWARD_H
#define FORWARD_H

#include "worker/outcome/outcome.h"

/*
 * Takes over a task or batch whose job has ended with a status that acknowledges it.  Returns false if there is nothing
 * to forward.
 */
bool	forward_begin(struct outcomes *o, struct task *t);
/* Fails the job of a task or batch whose output can never be forwarded. */
void	forward_refuse(struct outcomes *o, struct task *t, const char *cause);
void	forward_collect(struct outcomes *o, int64_t now);	/* call in each loop iteration, before jobs start */
void	forward_send(struct outcomes *o, int64_t now);		/* call in each loop iteration, after jobs have ended */
bool	forward_holds_jobs(const struct outcomes *o);		/* true while no job may start */
/* For a stopping worker: closes the connection, and requeues the tasks with unconfirmed output, with status 75. */
void	forward_abandon(struct outcomes *o);

#endif
