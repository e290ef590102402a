/* SPDX-License-Identifier: MIT */
/*
 * publish - what the senders share: from operands or input to the broker's
 * confirm, and the exit status that says what became of every message.
 *
 *	mq = publish_open(false);
 *	rmq_declare_queue(mq, &queue);
 *	return tool_end(publish(mq, &target, "Hello World!", argc, argv));
 */
#ifndef PUBLISH_H
#define PUBLISH_H

#include <rmq.h>

#include "input/default.h"
#include "message/route.h"
#include "tool/opt.h"

/* -W/--timeout, --spool, --window, --rate, --pace, --on-error, --reject-file, --checkpoint, --report, --chat, -v */
extern const struct opt opt_publish[];

/* false: it can never be sent.  What it sets in the message stays until the next one. */
typedef bool sender_prepare(struct rmq_message *, struct rmq_error *);

struct target {
	const char	*exchange, *routing_key;	/* NULL: what each message says */
	const char	*name;		/* for messages: "queue 'hello'" */
	enum route	 route;		/* what it means that no queue gets a message */
	bool		 show_key;	/* in chat: 'key':'body' */
	bool		 show_name;	/* it is the default, and the first word may have been meant as its name */
	sender_prepare	*prepare;	/* what is done to each message before it is sent, or NULL */
};

/* As default_check(), but suggests only what works with the options of opt_publish. */
void	publish_check_input(int words, const struct destination_options *destination);
/* own_exchanges: each envelope names its own, so one that cannot be used is the fault of its record. */
struct rmq	*publish_open(bool own_exchanges);
/* As rmq_declare_queue() and rmq_declare_exchange(); who sends the message later out of a spool declares the same. */
void	publish_declare_queue(struct rmq *, const struct rmq_queue *);
void	publish_declare_exchange(struct rmq *, const struct rmq_exchange *);
/*
 * Sends the operands, joined by blanks, or what the options of opt_input and the
 * operand "-" name, or the default text: see source.h.
 * Frees the session.  The exit status.
 */
int	publish(struct rmq *, const struct target *, const char *default_text, int argc, char *argv[]);

#endif
