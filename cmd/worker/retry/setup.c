/* SPDX-License-Identifier: MIT */
/*
 * worker --setup
 */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "connect/connect.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "message/arguments.h"
#include "message/declare.h"
#include "message/headers.h"
#include "message/name.h"
#include "settle/wear.h"
#include "tool/tool.h"
#include "worker/retry/policy.h"
#include "worker/retry/provision.h"
#include "worker/retry/setup.h"

struct setup {
	struct rmq	*mq;
	const char	*queue, *type;	/* main, and of what kind it is to be */
	const struct tap *tap;
	char		 dead[POLICY_NAME];
};

static void
declare_main(struct setup *s, enum rmq_declare how)
{
	struct rmq_table *table = arguments_new(declare_options.arguments);

	provision_work_arguments(table, s->queue, s->type);
	rmq_declare_queue(s->mq, &(struct rmq_queue){
	    .name = s->queue, .declare = how, .no_stream = true, .accept = DECLARE_ACCEPT, .arguments = table });
	rmq_table_free(table);
}

/* Until all is declared, or the session has failed. */
static bool
carry_out(struct setup *s)
{
	if (!loop_await(s->mq, RMQ_READY))
		return false;
	rmq_close(s->mq);
	return loop_await(s->mq, RMQ_CLOSED);
}

static int
failed(const struct rmq_error *error)
{
	tool_warn("%s", error->text);
	return status_of(error->status);
}

/* Declares the queue as a plain quorum queue.  The refusal shows a classic queue, or a limit among its arguments. */
static struct rmq_refusal
probe_limit(const char *queue, const struct rmq_config *config)
{
	struct setup probe = { .mq = connect_open(config) };
	struct rmq_table *table = arguments_new(NULL);
	struct rmq_refusal refusal = { 0 };

	arguments_set(table, "x-queue-type", "quorum");
	rmq_declare_queue(probe.mq, &(struct rmq_queue){ .name = queue, .declare = RMQ_MAKE, .arguments = table });
	if (!carry_out(&probe))
		refusal = rmq_error(probe.mq)->refusal;
	rmq_table_free(table);
	rmq_free(probe.mq);
	return refusal;
}

static void
warn_limit_unused(const struct setup *s, bool is_classic)
{
	if (!wear_limit_stated() || wear_limit() < 0)
		return;
	if (is_classic)
		tool_warn("warning: --delivery-limit does not apply to the classic queue '%s', so a message that kills "
		    "its worker comes back for ever; replace it with a quorum queue", s->queue);
	else
		tool_warn("warning: --delivery-limit does not change the existing queue '%s'; check its type and limit "
		    "with 'rmq queue info'", s->queue);
}

/* Workers that rely on the setup do not warn about the delivery limit, so this is the only place that does. */
static void
warn_of_difference(const struct setup *s, const struct rmq_config *config, const struct rmq_error *e)
{
	const struct rmq_refusal r = probe_limit(s->queue, config);
	char causes[160] = "expire, overflow or exceed a quorum queue's delivery limit";
	bool classic = rmq_refusal_differs(&r, "x-queue-type");
	bool shows_limit = rmq_refusal_differs(&r, "x-delivery-limit") && isdigit((unsigned char)*r.current);
	const char *advice = classic || wear_limit_stated() ? "" : "; give workers that limit with --delivery-limit";

	if (classic)
		strlcpy(causes, "expire or overflow", sizeof causes);
	else if (shows_limit)
		snprintf(causes, sizeof causes, "expire, overflow or exceed its delivery limit of %.20s", r.current);
	if (rmq_refusal_differs(&e->refusal, "x-dead-letter-exchange") && e->refusal.unset)
		tool_warn("warning: '%s' has no dead-letter exchange, so messages that %s "
		    "will not reach '%s' unless a policy sends them there%s", s->queue, causes, s->dead, advice);
	else
		tool_warn("warning: '%s' exists and keeps its own settings, so messages that %s "
		    "may not reach '%s' (%s)", s->queue, causes, s->dead, e->text);
	if (!shows_limit)
		warn_limit_unused(s, classic);
}

/* A queue that was there before is used as it is, but its user should know what it does with what it gives up. */
static void
compare_main(struct setup *s, const struct rmq_config *config)
{
	enum rmq_declare how = declare_how(s->queue, RMQ_MAKE);

	if (how != RMQ_MAKE)
		return;
	s->mq = connect_open(config);
	declare_main(s, RMQ_MAKE);
	if (!carry_out(s))
		warn_of_difference(s, config, rmq_error(s->mq));
	else if (strcmp(s->type, "classic") == 0)
		warn_limit_unused(s, true);
	rmq_free(s->mq);
}

/* What --queue-type or --arg say. */
static const char *
type_of_main(void)
{
	static char *type;

	type = headers_text(declare_options.arguments, "x-queue-type");
	return type != NULL ? type : "quorum";
}

/* Older brokers accept the arguments of native and of quorum retries, and ignore them. */
static int
declare_retry_queues(struct setup *s, const struct rmq_config *config)
{
	struct provision p;

	if (!carry_out(s))
		return failed(rmq_error(s->mq));
	if (policy_native() && !policy_native_works(s->mq))
		return EX_CONFIG;
	provision_start(&p, config, s->queue, s->mq, NULL);
	while (!provision_run(&p))
		loop_wait(&p.mq, 1, NULL, 0, -1);
	return p.error.status == RMQ_OK ? EX_OK : failed(&p.error);
}

static int
declare_work_queue(struct setup *s)
{
	declare_main(s, declare_how(s->queue, RMQ_FIND_OR_MAKE));
	if (s->tap != NULL)
		tap_bind(s->mq, s->tap);
	if (!carry_out(s))
		return failed(rmq_error(s->mq));
	if (s->tap != NULL)
		tap_warn(s->mq, s->tap);
	return EX_OK;
}

int
setup(const struct rmq_config *config, const char *queue, const struct tap *tap)
{
	struct setup s = { .queue = queue, .tap = tap, .type = type_of_main() };
	int status;

	if (strcmp(s.type, "stream") == 0 || declare_options.exclusive)
		tool_usage("--setup cannot create an exclusive queue or a stream");
	if (policy_native() && strcmp(s.type, "quorum") != 0)
		tool_usage("--retry-type=native is for quorum queues");
	if (!provision_names_fit(queue))
		tool_usage("--queue: the name is too long to add the suffixes of retry queues");
	if (name_has_line_break(queue))
		tool_usage("--queue: the name has a carriage return or newline, so retries could not return to it");
	policy_dead_name(queue, s.dead);
	s.mq = connect_open(config);
	status = declare_retry_queues(&s, config);
	rmq_free(s.mq);
	if (status != EX_OK)
		return status;
	s.mq = connect_open(config);
	status = declare_work_queue(&s);
	rmq_free(s.mq);
	if (status == EX_OK)
		compare_main(&s, config);
	return status;
}
