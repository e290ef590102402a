/* SPDX-License-Identifier: MIT */
/*
 * See consume.h.  The states: receiving; stopping, until the broker sends no
 * more and all that was taken is settled; closing, until the broker said that
 * it has the acknowledgements.  When and how it ends is in end.c, whether there
 * is more in empty.c; stream.c and bookmark.c are about streams, peek.c is about
 * --peek, deliver.c about each message.  receiver.c is below them all.
 */

#include <stdio.h>
#include <stdlib.h>

#include "connect/connect.h"
#include "connect/version.h"
#include "consume/consume.h"
#include "consume/receiver.h"
#include "consume/summary.h"
#include "loop/limits.h"
#include "loop/loop.h"
#include "message/diversion.h"
#include "message/declare.h"
#include "output/print.h"
#include "output/progress.h"
#include "tool/tool.h"

enum { PREFETCH = 500 };	/* where it is fixed and nobody says it */

static int64_t	prefetch;		/* 0: as it fits */
static bool	whole_queue;		/* --peek --until-empty */
static int64_t	rate;			/* see rate.h */
static bool	no_ack;
static bool	sync_files = true;
static struct rmq_config config;
static int64_t started_at = -1;	/* when the configuration was loaded; --timeout counts from here */

const struct opt opt_consume[] = {
	{ .help = "Receiving" },
	{ 'p', "prefetch|prefetch-count", "N", opt_number, &prefetch,
	    "limit on unacknowledged messages (default: automatic)",
	    .min = 1, .max = BROWSE_MAX_LIMIT },
	{ 0, "filter", "EXPR", match_add, &receiver_filters,
	    "select messages by a condition such as '.total>100'; see rmq help filters",
	    .many = true, .common = true },
	{ 0, "rate", "N[/s]", rate_set, &rate, "maximum number of messages per second" },
	{ 'A', "no-ack", NULL, opt_flag, &no_ack, "receive without acknowledgements; what is not printed is lost" },
	{ 0, "grep", .ours = "use --filter 'body~*TEXT*'" },
	{ 0, "body-json", .ours = "use --filter" },
	{ 0, "auto-ack", .ours = "use --no-ack" },
	{ 0, "no-sync", NULL, opt_unflag, &sync_files, "acknowledge before an output file is synced to disk" },
	{ 0 }
};

static void
check_options(const struct consume *what)
{
	receiver_check_filters(what);
	stream_check();
	if (no_ack && peek_only)
		tool_usage("--no-ack and --peek exclude each other");
	if (no_ack && stream_expected())
		tool_usage("--no-ack cannot be used with a stream, which needs acknowledgements");
	if (prefetch > UINT16_MAX && !peek_only)
		tool_usage("a --prefetch above %d needs --peek", UINT16_MAX);
	peek_check();
	whole_queue = peek_only && limit_options.until_empty;
	limit_options.until_empty = limit_options.until_empty || peek_only;
}

const struct rmq_config *
consume_config(const char *program)
{
	if (started_at >= 0)
		return &config;
	config = connect_config(program);
	if (config.retry_limit == 0)
		config.retry_limit = -1;
	started_at = rmq_now();
	return &config;
}

struct rmq *
consume_open(const char *program, const struct consume *what)
{
	consume_config(program);
	check_options(what);
	print_choose(what->line, what->chat);
	bookmark_open(what, &config);
	return connect_open(&config);
}

static int64_t
default_limit(void)
{
	if (whole_queue)
		return BROWSE_MAX_LIMIT;
	if ((receiver_selects() && peek_only) || (summary_wanted() && !stream_expected()))
		return BROWSE_DEFAULT_LIMIT;
	return PREFETCH;
}

static bool
browses(void)
{
	return peek_only && !stream_has_offset();
}

/* A count needs no more, unless some do not count; and who looks holds all that there is to see. */
static void
choose_prefetch(struct receiver *r)
{
	int64_t count = receiver_selects() ? -1 : limit_options.count;
	int64_t limit = prefetch > 0 ? prefetch : default_limit();
	/* The broker loads a stream's whole prefetch into memory, and answers nothing until that is done. */
	uint16_t max_window = prefetch == 0 && stream_has_offset() ? PREFETCH : UINT16_MAX, window;

	if (count >= 0 && (count < limit || (peek_only && prefetch == 0)))
		limit = count;
	if (prefetch == 0 && !peek_only && rate_in_hand(rate) < limit)
		limit = rate_in_hand(rate);
	r->limit = (uint64_t)limit;
	r->limit_is_default = prefetch == 0 && count < 0 && !whole_queue;
	window = limit < max_window ? (uint16_t)limit : max_window;
	r->browse = browse_new(&(struct browse_config){ .queues = r->what->queues, .limit = r->limit,
	    .nqueues = browses() ? r->what->nqueues : 0, .prefetch = window, .fixed = !browses(), .peeks = true },
	    r->mq, &config);
	pace_begin(r, browse_first_page(r->browse), prefetch > 0 || no_ack || peek_only || stream_expected());
}

static void
subscribe(struct receiver *r)
{
	if (no_ack)
		tool_warn("with --no-ack, messages that cannot be printed%s are lost",
		    limit_options.count >= 0 ? " and those that come after the last one" : "");
	for (size_t i = 0; i < r->what->nqueues; i++)
		rmq_consume(r->mq, &(struct rmq_consumer){
		    .queue = r->what->queues[i], .prefetch = (uint16_t)r->sources[i].pace.first, .no_ack = no_ack,
		    .browse = browses(), .arguments = consumer_arguments });
	bookmark_start(r);
	probe_start(r);
}

static bool
has_limit(void)
{
	const struct limit_options *o = &limit_options;

	return o->until_empty || o->count >= 0 || o->timeout >= 0 || o->idle_timeout >= 0;
}

static void
start(struct receiver *r)
{
	r->sources = calloc(r->what->nqueues, sizeof *r->sources);
	if (r->sources == NULL)
		tool_fail(EX_OSERR, "cannot receive: out of memory");
	choose_prefetch(r);
	r->no_ack = no_ack;
	r->takes = !no_ack && !peek_only && bookmark_file == NULL;
	r->end_at = limit_options.timeout >= 0 ? started_at + limit_options.timeout : -1;
	r->give_up_at = r->ack_due = r->group_due = r->cancel_at = -1;
	rate_start(&r->rate, rate);
	loop_catch_end();
	r->unsettled = unsettled_new(&config, r->mq, peek_only);
	r->hooks = hooks_open(hooks_options());
	print_open(&r->out, &r->folder, sync_files && !no_ack && !peek_only, pace_group(r));
	if (!no_ack && !peek_only && !r->what->misses)
		output_track_reader(&r->out, has_limit());
	progress_start(r->out.kind == OUTPUT_FOLDER || progress_beside_output());
	subscribe(r);
}

/* Events. */

static void
warn_transient(const struct receiver *r)
{
	const char *exchange = r->what->bound_to, *caveat = version_transient_caveat(r->mq);

	if (exchange != NULL && caveat != NULL && rmq_exchange_is_transient(r->mq, exchange))
		tool_warn("warning: exchange '%s' is transient: a broker restart can drop its binding to queue '%s'%s; "
		    "use an exchange created with --durable", exchange, r->what->queues[0], caveat);
}

static void
on_ready(struct receiver *r, const struct rmq_event *e)
{
	bool first = !r->link.was_up, misses = r->what->misses || stream_misses(r);
	const char *words = link_event(&r->link, e);

	if (first)
		warn_transient(r);
	if (first && r->what->listens_to != NULL)
		diversion_warn(r->mq, r->what->listens_to);
	probe_ready(r);
	if (first && r->ending < ENDING_STOPPING && !peek_only && !limit_options.until_empty)
		print_chat(&r->out, r->what->waiting);
	if (!first && words != NULL)
		tool_warn("%s%s", words, misses ? "; messages published meanwhile were not received" : "");
	if (r->ending < ENDING_STOPPING) {
		r->in_doubt = false;	/* what was not acknowledged comes again */
		r->ready_in_time = true;
	}
	r->last = rmq_now();
	empty_found(&r->empty);
}

/* Was any of what is printed, or will be, perhaps not acknowledged when the connection was lost? */
static bool
has_doubt(const struct receiver *r, const struct rmq_event *e)
{
	bool open = output_pending(&r->out) || r->out.settled != r->acked || r->acked_at >= e->heard_at;

	return r->takes && !r->what->misses && r->taken > 0 && (open || r->ending >= ENDING_STOPPING);
}

static void
forget_tags(struct receiver *r)
{
	unsettled_lost(r->unsettled);
	for (struct source *s = r->sources; s < r->sources + r->what->nqueues; s++)
		s->held = s->dropped = s->credited = s->examined = s->surplus = 0;
	pace_lost(r, r->link.taken_back);
}

/* A queue delivers everything again, while a stream continues where it was. */
static void
expect_redelivery(struct receiver *r)
{
	if (summary_wanted() && !stream_expected()) {
		deliver_cancel(r);
		summary_reset();
		r->taken = 0;
	}
	r->taken_at_loss = r->no_ack ? 0 : r->taken + hooks_pending(r->hooks);
}

/*
 * The tags are void.  Whoever wanted to stop does not wait for another connection; and what was taken back is told
 * once it is subscribed again, for the queue may be gone.
 */
static void
on_lost(struct receiver *r, const struct rmq_event *e)
{
	const char *words = link_event(&r->link, e);

	if (r->ending < ENDING_STOPPING && !rmq_failed(r->mq) && !e->taken_back)
		tool_warn("%s", words);
	r->in_doubt = r->in_doubt || has_doubt(r, e);
	peek_lost(r);
	forget_tags(r);
	if (r->ending >= ENDING_STOPPING)
		ending_lost(&r->ending);
	else
		expect_redelivery(r);
}

static void
on_stopped(struct receiver *r)
{
	r->last = rmq_now();
	if (r->ending < ENDING_STOPPING)	/* paused by bookmark.c */
		rmq_resume_consuming(r->mq);
	else
		ending_reach(&r->ending, ENDING_STOPPED);
}

static void
on_delivered(struct receiver *r, const struct rmq_delivery *d)
{
	if (d->consumer >= r->what->nqueues)
		probe_delivered(r, d);
	else if (deliver_message(r, d))
		r->active = true;
}

static void
on_event(struct receiver *r, const struct rmq_event *e)
{
	if (peek_only && browse_event(r->browse, e, r->ending >= ENDING_STOPPING)) {
		r->active = r->active || e->type == RMQ_STOPPED;
		return;
	}
	switch (e->type) {
	case RMQ_READY:
		on_ready(r, e);
		break;
	case RMQ_DELIVERED:
		link_delivered(&r->link, &e->delivery);
		on_delivered(r, &e->delivery);
		break;
	case RMQ_STOPPED:
		on_stopped(r);
		break;
	case RMQ_DIFFERS:
		declare_warn_differs(e);
		break;
	case RMQ_MADE:
		declare_tell_made(e);
		break;
	case RMQ_LOST:
		on_lost(r, e);
		break;
	case RMQ_CLOSED:
		ending_reach(&r->ending, ENDING_CLOSED);
		break;
	case RMQ_ANSWERED:
		if (!bookmark_counted(r, e))
			receiver_answered(r, e);
		break;
	default:	/* RMQ_SUBSCRIBED, and what concerns only publishers */
		break;
	}
}

/* While the reader is slow, a command runs, or the next one is not due, deliveries stay in the session. */
static bool
holds(struct receiver *r)
{
	bool due = rate_ready(&r->rate);

	return r->ending < ENDING_STOPPING && (!due || output_full(&r->out) || hooks_pending(r->hooks) > 0);
}

/* A session that wants to be called at once has something else to tell, and that comes first. */
static void
take_events(struct receiver *r)
{
	struct rmq_event e;

	r->active = false;
	deliver_results(r);
	while (!holds(r) && rmq_next(r->mq, &e))
		on_event(r, &e);
	if (holds(r) && rmq_pending(r->mq) && rmq_next(r->mq, &e))
		on_event(r, &e);
	r->held = holds(r);
	peek_run(r);
	if (r->active || receiver_is_busy(r))
		r->last = rmq_now();
}

/* It has got all that it will get. */
static bool
reader_may_go(const struct receiver *r)
{
	return r->ending >= ENDING_STOPPING && !output_pending(&r->out);
}

static void
wait_for_more(struct receiver *r)
{
	struct rmq *const sessions[] = { rmq_failed(r->mq) ? NULL : r->mq, unsettled_session(r->unsettled),
	    r->ending < ENDING_STOPPING ? browse_session(r->browse) : NULL };
	int64_t deadline = loop_earlier(output_deadline(&r->out), receiver_deadline(r)), count = limit_options.count;
	struct pollfd fds[2];

	deadline = loop_earlier(deadline, loop_earlier(hooks_prepare(r->hooks, &fds[1]), probe_deadline()));
	deadline = loop_earlier(deadline, receiver_ask_time(r));
	deadline = loop_earlier(deadline, loop_earlier(pace_time(r), loop_earlier(r->ack_due, r->group_due)));
	if (r->ending < ENDING_STOPPING)
		deadline = loop_earlier(deadline, loop_earlier(rate_time(&r->rate), browse_deadline(r->browse)));
	if (r->held && !holds(r))
		deadline = 0;		/* what was held can be taken now */
	fds[0] = (struct pollfd){
	    .fd = r->out.error == 0 && !reader_may_go(r) ? r->out.fd : -1, .events = output_events(&r->out) };
	deadline = loop_earlier(deadline, unsettled_deadline(r->unsettled));
	deadline = loop_earlier(deadline, loop_earlier(bookmark_time(r->out.settled), bookmark_deadline(r)));
	progress_tell(&(struct progress_state){
	    .counts = { { r->taken, "received" } }, .at = r->taken, .size = count >= 0 ? (uint64_t)count : 0 });
	deadline = loop_earlier(deadline, progress_time());
	loop_wait(sessions, 3, fds, 2, deadline);
	r->revents = fds[0].revents;
}

int
consume(struct rmq *mq, const struct consume *what)
{
	struct receiver r = { .what = what, .mq = mq };
	struct rmq_error error;
	int status;

	start(&r);
	for (;;) {
		take_events(&r);
		receiver_check_limits(&r);
		receiver_ask(&r);
		unsettled_run(r.unsettled, rmq_now());
		receiver_settle(&r);
		pace_adjust(&r, rmq_now());
		if (receiver_over(&r))
			break;
		wait_for_more(&r);
		receiver_check_signals(&r);
	}
	progress_clear();
	bookmark_save(r.out.settled);
	unsettled_finish(r.unsettled);
	r.copy_failed = unsettled_errors(r.unsettled).not_copied;
	error = *rmq_error(mq);
	snprintf(r.trouble, sizeof r.trouble, "%s", rmq_trouble(mq));
	hooks_free(r.hooks);
	summary_reset();
	unsettled_free(r.unsettled);
	rmq_free(mq);
	status = receiver_report(&r, &error);
	print_close(&r.out, &r.folder);
	browse_free(r.browse);
	free(r.sources);
	return status;
}
