/* SPDX-License-Identifier: MIT */
/* The settings of a session; part of rmq.h.  Times are milliseconds, and a negative limit means none. */
#ifndef RMQ_CONFIG_H
#define RMQ_CONFIG_H

#include <rmq_data.h>

#define RMQ_PRODUCT "rmq-tools"	/* in the client properties */

/*
 * What a broker asked for the last time.  A session that knows it answers
 * before it is asked: all that is there to be said travels at once, two round
 * trips less.  It does so on one connection only; if the broker asks for
 * something else now, the next one is made in order.  The user and the
 * password travel unasked too, so hint at no host that was not spoken to.
 * https://www.rabbitmq.com/resources/specs/amqp0-9-1.pdf section 2.2.4
 */
struct rmq_hint {
	const struct rmq_uri *uri;		/* whom it is about: one of the configuration's, */
	const struct rmq_host *host;		/* and one of its hosts */
	uint16_t	 channel_max;		/* as the broker proposed these three; 0: no limit, no wish */
	uint16_t	 heartbeat;		/* seconds */
	uint32_t	 frame_max;		/* bytes */
	bool		 plain, external;	/* the ways to log in that it offered */
};

enum { RMQ_NO_RETRY = 1 };	/* the shortest limit; as nack_limit, a record is sent only once */

/* The caller's remedies, which follow the text of an error; NULL: none. */
struct rmq_advice {
	const char	*unreachable;		/* no broker has answered yet, and the connection fails */
	const char	*untrusted_ca;		/* the broker's certificate has an unknown issuer */
	const char	*no_password;		/* a login with an empty password is refused */
	const char	*refused;		/* keep_trying would have retried the refusal */
	const char	*gave_up;		/* an outage or an alarm has outlasted its limit */
};

/* A session. */
struct rmq_config {
	const struct rmq_uri *uris;		/* at least one; tried in turn, and the hosts of each */
	size_t		 nuris;
	const struct rmq_host *only_host;	/* one of theirs; NULL: all */
	const struct rmq_hint *hints;		/* NULL: none */
	size_t		 nhints;
	const char	*name;			/* shown by the broker's tools as connection_name */
	const char	*product, *version;
	const char	*cacertfile;		/* NULL: the system's store */
	struct rmq_advice advice;
	unsigned	 min_version;		/* an RMQ_VERSION(): a broker that is known to be older is refused */
	const char	*min_version_for;	/* what needs it, as in "cannot ..." */
	int64_t		 heartbeat;		/* 0: 30 s; at least 1 s */
	int64_t		 first_limit;		/* to be connected the first time; 0: 10 s */
	int64_t		 retry_limit;		/* to be connected again after a loss; 0: 60 s */
	int64_t		 nack_limit;		/* for a record to be taken after its first nack; 0: as retry_limit */
	int64_t		 reply_limit;		/* for one answer of the broker; 0: 30 s */
	bool		 confirm;		/* this session publishes */
	bool		 own_exchanges;		/* records choose theirs: what that means, see Publishing */
	bool		 declare_nothing;	/* use only return exchanges that exist: see struct rmq_original */
	bool		 fail_at_limit;		/* do not wait for RMQ_REFUSAL_LIMIT to pass */
	bool		 keep_trying;		/* see rmq_retry_cause() */
	bool		 vhost_may_be_denied;	/* with keep_trying: that refusal still fails the session */
	bool		 orders_need_permission;	/* with keep_trying: a denied order is retried, not answered */
	bool		 new_passwords;		/* the URIs' change: see rmq_wants_password() */
	size_t		 window_messages, window_bytes;	/* unconfirmed at most; 0: 1000 and 4 MiB that grow */
	size_t		 max_message;		/* larger deliveries are refused; 0: 128 MiB */
	int		 socket;		/* > 0: this connected socket instead of an address (no reconnecting) */
};

#endif
