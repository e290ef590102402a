/* SPDX-License-Identifier: MIT */
/*
 * alarm - warns of a scan that costs the broker much memory, and from then on watches for a memory alarm
 *
 * RabbitMQ reports an alarm only to a connection that publishes during it, and then stops reading from that connection
 * (https://www.rabbitmq.com/docs/connection-blocked).  So a separate one keeps publishing an empty message to the
 * default exchange with an empty key, which no queue can have as its name.  The broker blocks before it checks
 * permissions, so a user who may not publish is told too.
 */
#ifndef ALARM_H
#define ALARM_H

#include <rmq.h>

struct alarm *alarm_new(const struct rmq_config *config);	/* returns NULL if there is no memory */
void	alarm_free(struct alarm *a);				/* may wait for the connection to close */
/* Call in each loop iteration, with an estimate of the broker memory that the scan's messages will take. */
void	alarm_run(struct alarm *a, double estimated_bytes);
int64_t	alarm_deadline(const struct alarm *a);			/* when alarm_run() is next due; -1: never */
struct rmq *alarm_session(const struct alarm *a);	/* the watching connection, for loop_wait(); may be NULL */
bool	alarm_raised(const struct alarm *a);

#endif
