/* SPDX-License-Identifier: MIT */
/*
 * See publish.h.  Each turn of the loop feeds as many records as the session
 * takes, waits, and looks at what happened.  It ends when every record that
 * was read is settled, or when that can no longer be reached.
 */

#include <sys/stat.h>

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "connect/causes.h"
#include "connect/connect.h"
#include "connect/eager.h"
#include "connect/reach.h"
#include "connect/renewal.h"
#include "input/options.h"
#include "input/pipe.h"
#include "loop/loop.h"
#include "message/declare.h"
#include "message/headers.h"
#include "output/options.h"
#include "output/progress.h"
#include "publish/delay.h"
#include "publish/due.h"
#include "publish/report.h"
#include "publish/restore.h"
#include "publish/sender.h"
#include "tool/quantity.h"
#include "tool/tool.h"

enum { SPOOL_LIMIT = 3000 };	/* ms, in place of LINK_ONE_SHOT: the message is safe in any case */
enum { FOLLOW_WINDOW_BYTES = 3 << 20 };

static int64_t	 time_limit = -1, window, rate, pace;
static int	 chat, on_error;
static bool	 eager;
static const char *reject_file, *report, *checkpoint, *spool;

static struct sender sender;
static struct rmq_config session_config;
static const char *new_reject_file, *new_checkpoint;	/* set if this run creates the file */

enum { STOP, SKIP };
static const char *const on_error_words[] = { "stop", "skip", NULL };

static opt_set set_pace;

const struct opt opt_publish[] = {
	{ .help = "Publishing" },
	{ 'W', "timeout", "SECS", opt_seconds, &time_limit,
	    "time limit (default: 10 for a single message)", .min = 1, .max = INT64_MAX },
	{ 0, "eager", NULL, opt_flag, &eager,
	    "for a single message, skip round trips: use settings remembered from the last connection" },
	{ 0, "spool", "DIR", opt_string, &spool,
	    "for a single message: if no broker takes it within 3 s, keep it in DIR for spool(1) to send" },
	{ 0, "window", "N", opt_number, &window,
	    "limit on unconfirmed messages (default: automatic, starting at 1000)",
	    .min = 1, .max = 1000000 },
	{ 0, "rate", "N[/s]", rate_set, &rate, "maximum number of messages per second" },
	{ 0, "pace", "N[x]", set_pace, NULL,
	    "send envelopes at the pace at which they were received, or N times as fast" },
	{ 0, "on-error", "WHAT", opt_choice, &on_error,
	    "what to do if a record cannot be delivered (default: stop)",
	    .choices = on_error_words },
	{ 0, "reject-file", "FILE", opt_string, &reject_file,
	    "append records that cannot be delivered to FILE" },
	{ 0, "checkpoint", "STATE", opt_string, &checkpoint,
	    "remember in STATE how far --file was sent, and resume from there", .replaces = true },
	{ 0, "report", "FILE", opt_string, &report, "write the outcome to FILE, as a JSON object", .replaces = true },
	{ 0, "chat", "WHEN", opt_choice, &chat, "print the RabbitMQ tutorials' status lines (default: auto)",
	    .choices = chat_words },
	{ 0 }
};

static const char *
set_pace(const struct opt *o, char *arg)
{
	(void)o;
	return quantity_pace(arg, &pace);
}

static int64_t
one_shot_limit(void)
{
	return spool != NULL ? SPOOL_LIMIT : LINK_ONE_SHOT;
}

static bool
is_following(void)
{
	return input_options.follow != INPUT_FOLLOW_NO;
}

/* The file is the buffer, so little is kept in memory, and only a time limit that the user has set applies. */
static void
configure_following(struct rmq_config *config)
{
	config->window_bytes = FOLLOW_WINDOW_BYTES;
	if (config->first_limit == 0)
		config->first_limit = time_limit;
	if (config->retry_limit == 0)
		config->retry_limit = -1;
	reach_always_warn();
}

/* Nobody can restart the reader of a pipe without loss, so its errors name --keep-trying. */
static struct rmq_config
load_config(void)
{
	const char *file = input_options.file;
	struct rmq_config config;
	struct stat st;

	connect_keeps_trying = spool != NULL ? KEEP_TRYING_NEVER :
	    input_options.lines ? KEEP_TRYING_FOREVER : KEEP_TRYING_LIMITED;
	if (spool != NULL)
		renewal_defer();
	/* What lives for milliseconds is in nobody's list, and a name costs it a line in the broker's log. */
	config = connect_config(source_is_one_shot() ? NULL : tool_name());
	if (input_options.lines && (file != NULL ? stat(file, &st) : fstat(STDIN_FILENO, &st)) == 0 &&
	    (S_ISFIFO(st.st_mode) || S_ISSOCK(st.st_mode))) {
		config.advice.refused = CAUSES_ADVICE;
		config.advice.gave_up = config.first_limit <= 0 && config.retry_limit <= 0 && time_limit < 0 ?
		    CAUSES_ADVICE : "; --keep-trying without a time limit waits until that is resolved";
	}
	return config;
}

static void
configure_session(const struct target *target)
{
	struct rmq_config config = load_config();

	config.confirm = true;
	config.accept_after_failure = spool != NULL;
	config.own_exchanges = target->exchange == NULL && !target->restore;
	config.window_messages = (size_t)window;
	config.max_message = (size_t)input_options.max_message;	/* what comes back is as large */
	if (is_following())
		configure_following(&config);
	if (config.first_limit == 0)
		config.first_limit = one_shot_limit();
	config.first_limit = loop_earlier(config.first_limit, time_limit);
	delay_configure(&config);
	session_config = config;
}

static struct rmq *
open_session(const struct target *target)
{
	struct rmq *mq;

	/* Delays and delivery limits depend on the version of the broker, so its greeting has to be awaited. */
	if (eager && source_is_one_shot() && !due_later() &&
	    !headers_have(declare_options.arguments, "x-delivery-limit"))
		eager_recall(&session_config);
	mq = connect_open(&session_config);
	if (target->declare_queue.name != NULL)
		rmq_declare_queue(mq, &target->declare_queue);
	if (target->declare_exchange.name != NULL)
		rmq_declare_exchange(mq, &target->declare_exchange);
	delay_start(mq, target);
	if (rmq_error(mq)->status == RMQ_USAGE)
		tool_fail(EX_USAGE, "%s", rmq_error(mq)->text);
	if (target->restore)
		restore_start(rmq_user(mq), target->declare_queue.name);
	return mq;
}

/* A single message's time runs from when it is known; that of many begins anew with each that is settled. */
static void
set_deadline(struct sender *s)
{
	if (!watch_has_work(s))
		s->deadline = -1;
	else if (s->deadline < 0 && s->limit >= 0 && (s->in.at_end || !s->single))
		s->deadline = rmq_now() + s->limit;
}

static bool
is_over(const struct sender *s)
{
	return (rmq_failed(s->mq) && !feed_is_due(s)) || s->hopeless ||
	    (sender_is_fed(s) && s->counts.unsettled == 0 && (s->link.was_up || s->status != EX_OK));
}

static void
tell_progress(struct sender *s)
{
	progress_tell(&(struct progress_state){
		.counts = { { s->counts.confirmed, "confirmed" }, { s->counts.unsettled, "in flight" } },
		.at = s->in.end,
		.size = s->input_size,
	});
}

static void
run(struct sender *s)
{
	struct pollfd input;

	for (;;) {
		feed_session(s);
		if (s->offline != NULL && (s->fed || s->in.records > 0)) {
			if (s->in.records > 0)
				sender_fail(s, EX_UNAVAILABLE, "%s", s->offline);
			s->hopeless = true;
		}
		if (is_over(s))
			return;
		set_deadline(s);
		input = feed_pollfd(s);
		loop_wait(&s->mq, s->offline == NULL ? 1 : 0, &input, 1, watch_next_time(s));
		if (input.revents != 0)
			feed_readable(s);
		watch_events(s);
		watch_signals(s);
		tell_progress(s);
		if (!is_over(s))
			watch_times(s);
	}
}

static void
set_limits(struct sender *s)
{
	int64_t first_limit = session_config.first_limit;

	s->limit = time_limit;
	if (time_limit < 0 && s->single)
		s->limit = first_limit > one_shot_limit() ? first_limit + one_shot_limit() : one_shot_limit();
	s->deadline = s->grace_until = -1;
}

static void
check_options(void)
{
	if (on_error == SKIP && reject_file == NULL)
		tool_usage("--on-error=skip needs --reject-file");
	if (pace != 0 && !input_options.json)
		tool_usage("--pace needs --json: only envelopes say when they were received");
	if (spool != NULL && due_later())
		tool_usage("--spool cannot be combined with --delay or --at");
	if (spool != NULL && declare_options.exclusive)
		tool_usage("--exclusive cannot be combined with --spool: the queue is deleted at exit");
	if (spool != NULL && !source_is_one_shot())
		tool_usage("--spool needs a single message, given as operands or as - for standard input; "
		    "for lines, use --keep-trying instead, or append them to a file and use "
		    "-l --follow -f FILE --checkpoint STATE");
}

static const char *
if_missing(const char *path)
{
	struct stat st;

	return path != NULL && lstat(path, &st) == -1 ? path : NULL;
}

/* Some usage errors show only once a file exists, such as a checkpoint that matches the followed glob. */
static void
on_failure(int status, const char *text)
{
	if (!state_is_busy(&sender.checkpoint.state, checkpoint))
		end_write_report(&sender, status, text);
	if (status == EX_USAGE && new_reject_file != NULL)
		(void)unlink(new_reject_file);
	if (status == EX_USAGE && new_checkpoint != NULL)
		(void)unlink(new_checkpoint);
}

static void
on_early_signal(int sig)
{
	if (!state_is_busy(&sender.checkpoint.state, checkpoint))
		(void)report_write(report, NULL, 128 + sig, "");
	loop_die(sig);
}

/* Until the loop takes over the signals, the sender may block on a password or a FIFO. */
static void
catch_early_endings(void)
{
	tool_before_failure = on_failure;
	for (const int *sig = (const int[]){ SIGHUP, SIGINT, SIGTERM, 0 }; report != NULL && *sig != 0; sig++)
		if (signal(*sig, on_early_signal) == SIG_IGN)
			signal(*sig, SIG_IGN);
}

/* The files that were asked for, and what is there to say about them. */
static void
open_files(struct sender *s)
{
	if (checkpoint != NULL || is_following()) {
		new_reject_file = if_missing(reject_file);
		new_checkpoint = if_missing(checkpoint);
	}
	s->skip = on_error == SKIP;
	s->piped = spool == NULL && input_is_pipe(&s->in);
	s->may_preview = s->piped && s->in.whole;
	rejects_open(&s->rejects, reject_file, &s->in);
	if (is_following()) {
		s->follow = follow_open(&s->in, input_options.follow == INPUT_FOLLOW_ONCE);
		follow_refuse_output(s->follow, reject_file, "--reject-file");
		follow_refuse_output(s->follow, report, "--report");
		checkpoint_open_followed(&s->checkpoint, checkpoint, s->in.name, s->follow);
	} else {
		checkpoint_open(&s->checkpoint, checkpoint, &s->in);
	}
	s->settled = s->resumed = s->in.records;
	if (!ledger_add(s) || (input_options.json && (s->envelope = rmq_envelope_new()) == NULL))
		tool_fail(EX_OSERR, "cannot keep messages: out of memory");
}

/* A followed file is rotated away, so its checkpoint passes an unroutable line only if the user says so. */
static struct target
effective_target(struct target target)
{
	if (is_following() && checkpoint != NULL)
		target.route = route_wish(ROUTE_YES);
	return target;
}

/* With several keys, one that is refused for good would hold up all others. */
static void
choose_retries(struct sender *s)
{
	const struct target *t = s->target;
	bool fixed = t->exchange != NULL && t->routing_key != NULL && !due_later();

	if (t->exchange != NULL && !due_later())
		rmq_retry_records(s->mq, !fixed ? RMQ_RETRY_EXCHANGE :
		    t->route == ROUTE_YES ? RMQ_RETRY_UNROUTABLE : RMQ_RETRY_DENIED);
	s->keeps_trying = session_config.keep_trying;
	s->talk = connect_verbose || is_following() || s->keeps_trying || tool_has_terminal();
	s->route_advice = fixed && !s->skip && session_config.advice.refused != NULL ? CAUSES_ADVICE : "";
}

int
publish(const struct target *target, const char *default_text, int argc, char *argv[])
{
	const struct target effective = effective_target(*target);
	int sig;

	sender = (struct sender){
		.target = &effective,
		.message = {
			.exchange = rmq_bytes(target->exchange),
			.routing_key = rmq_bytes(target->routing_key),
			.mandatory = target->route != ROUTE_NO,
		},
		.prepare = due_later() ? delay_message : target->prepare,
		.next = INPUT_MORE,
		.report = report,
		.chat = chat,
	};
	check_options();
	catch_early_endings();
	configure_session(target);
	source_open(&sender.in, default_text, argc, argv);
	sig = renewal_is_deferred() ? keep_await_password(&sender, spool) : 0;
	sender.mq = open_session(target);
	open_files(&sender);
	choose_retries(&sender);
	sender.single = source_is_one_shot();
	sender.input_size = input_size(&sender.in);
	progress_start(!sender.single && !isatty(sender.in.fd));
	rate_start(&sender.rate, rate);
	replay_start(&sender.replay, pace);
	set_limits(&sender);
	if (spool != NULL)
		keep_start(&sender, spool);
	loop_catch_end();
	if (sig != 0)
		watch_first_signal(&sender, sig);
	sender.hopeless = sig != 0;
	run(&sender);
	return end_conclude(&sender);
}

void
publish_check_input(int words, const struct destination_options *destination)
{
	if (checkpoint == NULL && !is_following() && pace == 0)	/* Their own errors say what input they need. */
		default_check(words, destination, spool == NULL ? "-l" : NULL);
}
