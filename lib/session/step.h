/* SPDX-License-Identifier: MIT */
/*
 * step - a declaration or binding that each connection repeats
 *
 * Its state is divided by lifetime.  steps.c creates a step, topology.c sends it, and step.c changes it.  There are
 * three exceptions: absent.c writes `deleted', steps.c also writes `problem', and topology.c adapts `arguments'.  To
 * "look" is to declare passively.
 */
#ifndef RMQ_STEP_H
#define RMQ_STEP_H

#include <sys/queue.h>

#include "session/describe.h"

enum step_kind { STEP_QUEUE, STEP_EXCHANGE, STEP_BIND };

/* What the caller asked for; rmq_topology.h explains the members.  A name that does not apply is NULL. */
struct step_request {
	enum step_kind	 kind;
	enum rmq_declare declare;
	const char	*queue, *exchange, *destination, *routing_key, *type;
	const char	*accept;	/* the option that accepts a less durable queue */
	const char	*optional;	/* an argument that is dropped if the declaration is refused */
	rmq_type_advice	*type_advice;
	bool		 durable, exclusive, auto_delete, internal, denied_will_do, no_stream, tell_made;
};

/* The progress on the current connection.  The next one starts from zero, except after a limit on channels. */
struct step_attempt {
	bool		 find_only;		/* the queue or exchange must not be created */
	bool		 passive;		/* the next request is a look */
	bool		 look_first;		/* a look precedes the declaration, to learn was_missing */
	bool		 done;			/* the broker has accepted the step */
	bool		 skipped;		/* it was denied, and the session can do without it */
	bool		 denied;		/* the user may not create it, so it must exist */
	bool		 other_durability;	/* it exists, and its durable flag is not the requested one */
	bool		 limit_matched;		/* the arguments have the existing queue's delivery limit */
	bool		 deleted;		/* a look has shown that the queue is gone; see absent.c */
	bool		 just_cancelled;	/* history.cancelled was set on this connection */
	unsigned	 tries;			/* the number of refusals */
	char		 invalid[256];		/* why the broker refused the arguments, or "" */
};

/* What is kept across connections on purpose. */
struct step_history {
	/*
	 * The request's arguments, less an x-delivery-limit of -1 that a broker before RabbitMQ 4.0 would misread.  It
	 * is not put back after that broker's upgrade, because the queue still exists without it.
	 * The request's `optional' argument is removed after a refusal.
	 */
	struct rmq_table *arguments;
	char		*difference;		/* the text of RMQ_DIFFERS, which is reported only once */
	bool		 skipped;		/* it is optional and was refused, or the queue is locked */
	bool		 locked;		/* the queue was exclusive to another client, which needs the name */
	bool		 look_refused;		/* the step was skipped after a look, and not accepted since */
	bool		 looked;		/* the exchange has had its look_first, or needs none */
	bool		 was_missing;		/* a look found nothing, and the creation is not yet reported */
	bool		 existed;		/* an earlier connection found or created the queue */
	bool		 exclusive_lost;	/* it was exclusive to a lost connection, which is not yet reported */
	bool		 cancelled;		/* the broker ended the queue's consumer, which is not back yet */
	enum rmq_setup_problem problem;		/* the latest since the broker accepted the step */
	bool		 deleted;		/* the caller has asked to delete the queue */
};

struct step {
	const struct step_request request;
	struct step_attempt attempt;
	struct step_history history;
	struct description *description;	/* NULL unless the step only describes an exchange */
	uint32_t	 messages;		/* that a queue had ready when the step was accepted */
	TAILQ_ENTRY(step) next;
};

/* What a decision needs to know about the session. */
struct step_facts {
	bool		 temporary;		/* another connection or a new token may overcome the refusal */
	bool		 publishes, was_ready;
	bool		 checked_by_use;	/* a later binding or subscription fails if the object is missing */
	unsigned	 release;		/* the broker's RMQ_VERSION(), or 0 */
};

enum step_action { STEP_LOOK, STEP_DECLARE, STEP_SKIP, STEP_RECONNECT, STEP_FAIL };
enum step_reason { STEP_OTHER, STEP_MISSING, STEP_DENIED, STEP_LOCKED, STEP_DIFFERENT, STEP_INVALID, STEP_OPTIONAL };

struct step_decision {
	enum step_action action;
	enum step_reason reason;
	enum rmq_status	 status;		/* of the error, for STEP_RECONNECT and STEP_FAIL */
};

/* step_decide.c: the first request of an attempt, and the action after a refusal */
bool	step_starts_passive(const struct step *s);
bool	step_sends_optional(const struct step *s);	/* whether its request has the optional argument */
struct step_decision step_decide(const struct step *s, const struct refusal *r, const struct step_facts *facts);

/* step.c */
void	step_begin(struct step *s, bool find_only);	/* starts a new attempt */
void	step_reset(struct rmq *mq, struct step *s, const struct rmq_error *e);	/* the connection was lost with e */
void	step_unskip(struct step *s);			/* lets the next connection try a skipped step again */
bool	step_is_skipped(const struct step *s);
bool	step_binds_named_queue(const struct step *s);	/* whether it binds the server-named queue */
void	step_set_cancelled(struct step *s, bool cancelled);	/* s may be NULL */
bool	step_accepted(struct rmq *mq, struct step *s);	/* false if the reply was for the preceding look */
/* Returns true if the set-up can continue on a new channel; otherwise the session has failed or is down. */
bool	step_refused(struct rmq *mq, struct step *s, const struct refusal *r);
/* If the broker closed the connection with e over a step that has an optional argument, drops it and returns true. */
bool	step_drop_optional(struct rmq *mq, const struct rmq_error *e);

#endif
