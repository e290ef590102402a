/* SPDX-License-Identifier: MIT */
/* sink - what an output is written to: how it is opened, written, synced, and rid of half a record */
#ifndef SINK_H
#define SINK_H

#include <sys/types.h>
#include <sys/uio.h>

#include "output/output.h"

void	sink_open(struct output *);	/* what kind the descriptor is, and one of our own where that helps */
ssize_t	sink_write(struct output *, const struct iovec *parts, int count);	/* as writev(2); never waits */
bool	sink_sync(const struct output *);
bool	sink_is_deleted(struct output *out);	/* and guarded; sets errno */
void	sink_seek_after_truncation(const struct output *out);	/* which would otherwise leave a hole of NUL bytes */
void	sink_drop_torn(struct output *);	/* only where nobody else wrote after us */

#endif
