/* SPDX-License-Identifier: MIT */
/* See delay.h. */

#include <stdio.h>
#include <string.h>

#include "message/declare.h"
#include "message/name.h"
#include "message/pause.h"
#include "publish/delay.h"
#include "publish/due.h"
#include "tool/tool.h"

enum { POWERS = PAUSE_TIMERS, BITS = 2 * POWERS, SIZE = NAME_BYTES + 1 };

static char destination[SIZE];	/* the queue in front of it */

/* What is behind the smallest power is "due". */
static const char *
name_of(int power, char name[SIZE])
{
	if (power < 0)
		strlcpy(name, PAUSE_DELAYS "due", SIZE);
	else
		snprintf(name, SIZE, PAUSE_TIMER, 1U << power);
	return name;
}

/* How long a message waits in the queue of this power.  In that of its destination it does not wait. */
static int64_t
time_of(int power)
{
	return power < 0 ? 0 : INT64_C(1000) << power;
}

/* With --declare=none, a user without the permission relies on what exists. */
static bool
is_optional(void)
{
	return declare_options.how == DECLARE_NONE;
}

static void
declare_exchange(struct rmq *mq, const char *name)
{
	rmq_declare_exchange(mq, &(struct rmq_exchange){ .name = name, .type = "topic", .durable = true,
	    .declare = is_optional() ? RMQ_MAKE_IF_ALLOWED : RMQ_MAKE });
}

/* Any words for the larger powers, then this one's. */
static void
write_pattern(int power, const char *rest, char pattern[SIZE])
{
	*pattern = '\0';
	for (int i = POWERS - 1; i > power; i--)
		strlcat(pattern, "*.", SIZE);
	strlcat(pattern, rest, SIZE);
}

static void
declare_power(struct rmq *mq, int power)
{
	char name[SIZE], next[SIZE], pattern[SIZE];

	name_of(power, name);
	name_of(power - 1, next);
	declare_exchange(mq, name);
	pause_declare(mq, &(struct pause){
	    .queue = name, .ms = time_of(power), .exchange = next, .if_allowed = is_optional() });
	write_pattern(power, "1.#", pattern);
	rmq_bind(mq, &(struct rmq_binding){ .queue = name, .exchange = name, .routing_key = pattern });
	write_pattern(power, "0.#", pattern);
	rmq_bind(mq, &(struct rmq_binding){ .destination = next, .exchange = name, .routing_key = pattern });
}

static void
declare_destination(struct rmq *mq, const struct target *target)
{
	char due[SIZE], pattern[SIZE];

	name_of(-1, due);
	declare_exchange(mq, due);
	pause_declare(mq, &(struct pause){ .queue = destination, .exchange = target->exchange,
	    .routing_key = target->routing_key, .if_allowed = is_optional() });
	write_pattern(-1, destination, pattern);
	rmq_bind(mq, &(struct rmq_binding){ .queue = destination, .exchange = due, .routing_key = pattern });
}

static int
name_destination(const struct target *target, char name[SIZE])
{
	if (*target->exchange == '\0')
		return snprintf(name, SIZE, PAUSE_TO_QUEUE "%s", target->routing_key);
	return snprintf(name, SIZE, PAUSE_TO_EXCHANGE "%s/%s", target->exchange, target->routing_key);
}

const char *
delay_name_problem(const struct target *target)
{
	char name[SIZE];

	if (name_destination(target, name) + BITS > NAME_BYTES)
		return "the name of the destination is too long for --delay and --at";
	if (strpbrk(name, "*#") != NULL || strchr(target->exchange, '/') != NULL)
		return "--delay and --at cannot send to a name with * or #, nor to an exchange with / in its name";
	return NULL;
}

/* The exchange where a message begins that waits so many seconds. */
static int
first_power(unsigned seconds)
{
	int power = -1;

	for (; seconds != 0; seconds >>= 1)
		power++;
	return power;
}

/* Older quorum queues accept x-message-ttl and ignore it, so a message would wait for ever. */
void
delay_configure(struct rmq_config *config)
{
	if (!due_later())
		return;
	config->min_version = RMQ_VERSION(3, 10);
	config->min_version_for = "delay messages";
}

void
delay_start(struct rmq *mq, const struct target *target)
{
	if (!due_later())
		return;
	/* The broker would find the name without it now, and drop the message when it is due. */
	if (name_has_line_break(*target->exchange != '\0' ? target->exchange : target->routing_key))
		tool_fail(EX_NOUSER, "cannot delay messages: no queue or exchange has a line break in its name");
	name_destination(target, destination);
	if (*target->exchange == '\0')
		rmq_declare_queue(mq, &(struct rmq_queue){
		    .name = target->routing_key, .declare = RMQ_FIND, .denied_will_do = true });
	declare_destination(mq, target);
	for (int power = 0; power <= first_power(due_seconds()); power++)
		declare_power(mq, power);
	/* Without this queue the message would be confirmed, but unroutable when it is due. */
	if (is_optional())
		rmq_declare_queue(mq, &(struct rmq_queue){
		    .name = destination, .declare = RMQ_FIND, .denied_will_do = true });
}

static void
write_key(unsigned seconds, char key[SIZE])
{
	*key = '\0';
	for (int power = POWERS - 1; power >= 0; power--)
		strlcat(key, (seconds >> power & 1) != 0 ? "1." : "0.", SIZE);
	strlcat(key, destination, SIZE);
}

/*
 * Queues that a message was in before count as a circle if it comes by again, and it would be dropped.
 * https://www.rabbitmq.com/docs/dlx#effects
 */
static bool
clean_headers(struct rmq_properties *p, struct rmq_error *why)
{
	static struct rmq_table *headers;
	size_t count;

	rmq_table_free(headers);
	if ((headers = rmq_table_copy(p->headers)) == NULL)
		return rmq_fail(why, RMQ_SYSTEM, 0, "out of memory");
	p->headers = headers;
	count = rmq_table_count(headers);
	rmq_table_remove(headers, "CC");
	rmq_table_remove(headers, "BCC");
	if (rmq_table_count(headers) < count)
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "a message with a CC or BCC header cannot be delayed");
	rmq_table_scrub(headers);
	return true;
}

bool
delay_message(struct rmq_message *m, struct rmq_error *why)
{
	static struct rmq_properties p;
	static char exchange[SIZE], key[SIZE];
	unsigned seconds;

	p = *m->properties;
	if (p.expiration.data != NULL)
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "a message with an expiration cannot be delayed");
	if (p.headers != NULL && !clean_headers(&p, why))
		return false;
	seconds = due_seconds();
	write_key(seconds, key);
	/* The first messages are made before the login, so this cannot depend on the broker's version. */
	p.expiration = pause_expiration(time_of(first_power(seconds)));
	m->exchange = rmq_bytes(name_of(first_power(seconds), exchange));
	m->routing_key = rmq_bytes(key);
	m->properties = &p;
	return true;
}
