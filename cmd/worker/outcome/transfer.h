/* SPDX-License-Identifier: MIT */
/* transfer - publishes the copy of each task in TASK_COPYING, and acknowledges the original once that is confirmed */
#ifndef TRANSFER_H
#define TRANSFER_H

#include "worker/outcome/outcome.h"

/* Call for each queue in each loop iteration. */
void	transfer_run(struct outcomes *o, struct retry_copies *copies, int64_t now);

#endif
