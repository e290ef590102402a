/* SPDX-License-Identifier: MIT */
/* need - whether a queue needs the worker to stay subscribed, although it starts no job */
#ifndef WORKER_NEED_H
#define WORKER_NEED_H

#include "worker/worker.h"

enum probe_answer need_auto_delete(struct worker *w, unsigned queue, bool ask);
enum admission_need need_of_queue(struct worker *w, unsigned queue, int64_t now);	/* for a suspended worker */

#endif
