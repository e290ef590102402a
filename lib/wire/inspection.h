/* SPDX-License-Identifier: MIT */
/* inspection - the requests about a queue that a session makes on its second channel, and their results */
#ifndef RMQ_INSPECTION_H
#define RMQ_INSPECTION_H

#include <rmq.h>

#define STREAM_OFFSET_ARGUMENT "x-stream-offset"	/* https://www.rabbitmq.com/docs/streams#consuming */

enum inspect_request {
	INSPECT_NONE, INSPECT_TYPE, INSPECT_GET, INSPECT_DECLARE, INSPECT_UNBIND,
	INSPECT_STREAM		/* a brief subscription, and then INSPECT_DECLARE */
};

struct inspect_result {
	int		 code;			/* of a refusal, or 0 */
	bool		 outage;		/* the refusal says that the queue is absent for now */
	enum rmq_queue_type type;		/* INSPECT_TYPE; RMQ_QUEUE_UNKNOWN if the queue is absent */
	uint32_t	 messages, consumers;
};

#endif
