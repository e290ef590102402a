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

/* Written only by subscription.c. */
struct subscription {
	char		*queue;			/* NULL: the one that the broker named */
	struct rmq_table *arguments;
	const char	*optional;		/* an argument that is dropped if the queue refuses it, or NULL */
	bool		 no_ack, exclusive;
	bool		 probe;			/* the next request is one */
	bool		 has_offset;		/* which overrides that of the arguments */
	uint64_t	 offset;
	unsigned	 number;		/* of the consumer */
	unsigned	 first, next;		/* the serial numbers that may deliver: [first, next) */
	char		 unique[18];		/* a random part of the tags, or "" */
	char		 tag[48];		/* of the newest */
};

bool	subscription_init(struct subscription *s, const struct rmq_consumer *config, unsigned number);
void	subscription_free(struct subscription *s);
const char *subscription_queue(const struct subscription *s, const struct consumer_host *host);
void	subscription_read_from(struct subscription *s, uint64_t offset);
bool	subscription_has_offset(const struct subscription *s);	/* so only a stream accepts it */
bool	subscription_reads_all(const struct subscription *s);	/* no filter or future offset passes over messages */

unsigned subscription_name(struct subscription *s);	/* takes the next serial number */
void	subscription_send(struct subscription *s, const struct consumer_host *host, struct consumer *sender,
	    uint16_t prefetch);
/* Not before its consume-ok: brokers crash over a cancel that overtakes it, or since 4.3 never answer. */
void	subscription_cancel(const struct subscription *s, const struct consumer_host *host, struct consumer *sender,
	    unsigned serial);
bool	subscription_match(const struct subscription *s, struct rmq_bytes tag, unsigned *serial);
/* Ends a probe, or drops the refused argument.  False if the next request would be the same. */
bool	subscription_adapt(struct subscription *s, const struct refusal *r);
void	subscription_end_probe(struct subscription *s);
void	subscription_forget(struct subscription *s);			/* no tag may deliver any more */
void	subscription_restart(struct subscription *s, bool probe);	/* on a new connection */

#endif
