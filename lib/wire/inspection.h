/* SPDX-License-Identifier: MIT */
/* inspection - the requests about a queue that a session makes on its second channel, and their results */
#ifndef RMQ_INSPECTION_H
#define RMQ_INSPECTION_H

#include <rmq.h>

#define STREAM_OFFSET_ARGUMENT "x-stream-offset"	/* https://www.rabbitmq.com/docs/streams#consuming */

enum inspect_request {
	INSPECT_NONE, INSPECT_TYPE, INSPECT_GET, INSPECT_DECLARE, INSPECT_UNBIND,
	INSPECT_STREAM		/* a brief subscription to a stream, followed by a passive declare */
};

struct inspect_result {
	int		 code;			/* the AMQP reply code of a refusal, or 0 */
	bool		 outage;		/* the refusal says that the queue is temporarily down */
	enum rmq_queue_type type;	/* the answer to INSPECT_TYPE; RMQ_QUEUE_UNKNOWN if the queue is absent */
	uint32_t	 messages, consumers;
};

#endif
