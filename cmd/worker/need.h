/* SPDX-License-Identifier: MIT */
/* need - whether a queue needs the worker to stay subscribed, although it starts no job */
#ifndef WORKER_NEED_H
#define WORKER_NEED_H

#include "worker/worker.h"

enum probe_answer need_auto_delete(struct worker *w, unsigned queue, bool ask);
/* At every turn; also sets the queue's `excluded'.  NEED_NONE unless the worker is suspended. */
enum admission_need need_update(struct worker *w, unsigned queue, const struct admission_facts *f);

#endif
