/* SPDX-License-Identifier: MIT */
/*
 * publish - what the senders share: from operands or input to the broker's
 * confirm, and the exit status that says what became of every message.
 *
 *	target.declare_queue = queue;
 *	return tool_end(publish(&target, "Hello World!", argc, argv));
 */
#ifndef PUBLISH_H
#define PUBLISH_H

#include <rmq.h>

#include "input/default.h"
#include "message/route.h"
#include "publish/options.h"

/* false: it can never be sent.  What it sets in the message stays until the next one. */
typedef bool sender_prepare(struct rmq_message *, struct rmq_error *);

/* What the records are, which decides the advice in errors. */
enum target_records {
	TARGET_MESSAGES,	/* tasks or envelopes */
	TARGET_LINES,		/* of send, which may be a log */
	TARGET_LOG		/* of an emitter, whose exchange need not route every line */
};

struct target {
	const char	*exchange, *routing_key;	/* NULL: what each message says */
	const char	*name;		/* for messages: "queue 'hello'" */
	enum route	 route;		/* what it means that no queue gets a message */
	enum target_records records;
	bool		 show_key;	/* in chat: 'key':'body' */
	bool		 show_name;	/* it is the default, and the first word may have been meant as its name */
	sender_prepare	*prepare;	/* what is done to each message before it is sent, or NULL */
	bool		 restore, replay;	/* --restore and --replay; see restore.h */
	struct rmq_queue declare_queue;		/* declared on each connection, unless its name is NULL */
	struct rmq_exchange declare_exchange;	/* the same */
};

/* As default_check(), but suggests only what works with the options of opt_publish. */
void	publish_check_input(int words, bool has_destination, const char *ending);
/*
 * Sends the operands, joined by blanks, or what the options of opt_input and the
 * operand "-" name, or the default text: see source.h.
 * Returns the exit status.
 */
int	publish(const struct target *target, const char *default_text, int argc, char *argv[]);

#endif
