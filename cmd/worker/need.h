/* SPDX-License-Identifier: MIT */
/* need - whether a paused or unhealthy worker must stay subscribed to a queue, for example to keep it from expiring */
#ifndef WORKER_NEED_H
#define WORKER_NEED_H

#include "worker/worker.h"

enum probe_answer need_auto_delete(struct worker *w, unsigned queue, bool ask);
/*
 * Call in each loop iteration.  Returns whether the queue needs this consumer, which is NEED_NONE unless the worker is
 * paused or unhealthy.  Also sets the queue's `excluded' member.
 */
enum admission_need need_update(struct worker *w, unsigned queue, const struct admission_facts *f);

#endif
