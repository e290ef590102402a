/* SPDX-License-Identifier: MIT */
/* report - the file of --report, written at every ending but a usage error or a checkpoint in use by another run */
#ifndef PUBLISH_REPORT_H
#define PUBLISH_REPORT_H

#include "publish/ledger.h"

/*
 * Replaces the file.  The ledger need not have been started, and `error' may be empty.  Without an error it allocates
 * nothing, so a signal handler may call it.  Sets errno on failure.
 */
bool	report_write(const char *path, const struct send_ledger *ledger, int status, const char *error);
/* Whether the file holds one report, of this release or an earlier one, and nothing else. */
bool	report_exists(const char *path);

#endif
