/* SPDX-License-Identifier: MIT */
/*
 * subscription - the basic.consume requests of one consumer: their arguments and consumer tags
 *
 * Each request has a new serial number in its tag, because a broker knows the old one as long as it has deliveries.
 *
 * AMQP has no method that returns the queue type.  So a probe subscribes with a stream offset: a stream accepts it,
 * and for other queues RabbitMQ names the type in its refusal, before any consumer exists.  This needs only the read
 * permission.  A broker that ignores the argument is asked with a declaration first.  If that reveals nothing, the
 * result is an ordinary consumer, whose first delivery has no offset.
 */
#ifndef RMQ_SUBSCRIPTION_H
#define RMQ_SUBSCRIPTION_H

#include "consumer/host.h"
#include "wire/refusal.h"

#define DIRECT_REPLY_TO "amq.rabbitmq.reply-to"

/* The arguments and consumer tags of one consumer's basic.consume.  Written only by subscription.c. */
struct subscription {
	char		*queue;			/* NULL for the session's server-named queue */
	struct rmq_table *arguments;
	const char	*optional;		/* an argument that is dropped if the queue refuses it, or NULL */
	bool		 no_ack, exclusive;
	bool		 probe;			/* the next basic.consume has an offset only to test the queue's type */
	bool		 waives_timeout;	/* see subscription_waive_timeout() */
	bool		 has_offset;		/* "offset" is set, and overrides x-stream-offset in the arguments */
	uint64_t	 offset;
	unsigned	 number;		/* the consumer's number in the session */
	unsigned	 first, next;		/* the serial numbers that may deliver: [first, next) */
	char		 unique[18];		/* a random part of the consumer tags, or "" */
	char		 tag[48];		/* the consumer tag of the newest basic.consume */
};

bool	subscription_init(struct subscription *s, const struct rmq_consumer *config, unsigned number);
void	subscription_free(struct subscription *s);
const char *subscription_queue(const struct subscription *s, const struct consumer_host *host);
void	subscription_read_from(struct subscription *s, uint64_t offset);
/*
 * Sets whether to ask for a consumer timeout that no run reaches, unless the arguments have one.  Only for a quorum
 * queue: RabbitMQ 4.3 refuses the argument for the other types, and older versions ignore it.
 */
void	subscription_waive_timeout(struct subscription *s, bool waived);
/* Whether it has an offset, which only streams accept. */
bool	subscription_has_offset(const struct subscription *s);
/* Whether each new message of a stream is delivered: no filter or future offset skips any. */
bool	subscription_reads_all(const struct subscription *s);

unsigned subscription_name(struct subscription *s);	/* makes the next consumer tag; returns its serial number */
void	subscription_send(struct subscription *s, const struct consumer_host *host, struct consumer *sender,
	    uint16_t prefetch);
/* Call only after the consume-ok: brokers crash over a cancel that overtakes it, or since 4.3 never answer. */
void	subscription_cancel(const struct subscription *s, const struct consumer_host *host, struct consumer *sender,
	    unsigned serial);
bool	subscription_match(const struct subscription *s, struct rmq_bytes tag, unsigned *serial);
/* After a refusal, drops the refused argument or offset.  Returns false if the next request would be the same. */
bool	subscription_adapt(struct subscription *s, const struct refusal *r);
void	subscription_end_probe(struct subscription *s);
void	subscription_forget(struct subscription *s);			/* invalidates all consumer tags so far */
void	subscription_restart(struct subscription *s, bool probe);	/* restarts the tags for a new connection */

#endif
