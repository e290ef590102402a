/* SPDX-License-Identifier: MIT */
/* How a sender ends: what became of every message, in words and as an exit status. */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/connect.h"
#include "connect/eager.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "output/options.h"
#include "output/progress.h"
#include "publish/report.h"
#include "publish/sender.h"
#include "tool/escape.h"
#include "tool/plural.h"
#include "tool/tool.h"

static void
report_error(struct sender *s)
{
	const struct rmq_error *e = rmq_error(s->mq);
	int status = status_in_doubt(e->status, s->ledger.counts.in_doubt > 0);

	sender_fail(s, status, "%s%s", e->text,
	    s->plan.single && status == EX_TEMPFAIL ? "; the message may have been delivered" : "");
}

/* Of many records: which was the first. */
static const char *
which(const struct sender *s, const char *place)
{
	static char text[1100];

	text[0] = '\0';
	if (s->ledger.counts.accepted > 1)
		snprintf(text, sizeof text, ", the first is %s", place);
	return text;
}

static void
report_returned(struct sender *s)
{
	char many[1200] = "";

	if (s->ledger.counts.accepted > 1)
		snprintf(many, sizeof many, ", %ju of %ju messages were unroutable%s", (uintmax_t)s->ledger.counts.returned,
		    (uintmax_t)s->ledger.counts.accepted, which(s, s->complaints.first_returned));
	sender_fail(s, EX_NOUSER, "cannot deliver to %s: %s%s%s", s->complaints.returned_to, s->complaints.returned, many, s->plan.route_advice);
}

static void
report_nacked(struct sender *s)
{
	sender_fail(s, EX_TEMPFAIL, "cannot deliver to %s: the broker refused %ju of %ju messages%s",
	    s->plan.target.name, (uintmax_t)s->ledger.counts.nacked, (uintmax_t)s->ledger.counts.accepted, which(s, s->complaints.first_nacked));
}

/* Counts all that is in the reject file.  If all were unroutable, or all nacked, other reports say more. */
static void
report_rejected(struct sender *s)
{
	uint64_t invalid = s->ledger.counts.refused + s->ledger.bad, nacked = s->ledger.counts.nacked;
	uint64_t returned = s->plan.target.route == ROUTE_YES ? s->ledger.counts.returned : 0, all = invalid + returned + nacked;
	char causes[160] = "";

	if (all == returned || all == nacked)
		return;
	if (all > invalid)
		snprintf(causes, sizeof causes, " (%ju invalid, %ju unroutable, %ju refused by a queue)",
		    (uintmax_t)invalid, (uintmax_t)returned, (uintmax_t)nacked);
	sender_fail(s, invalid > 0 ? s->ledger.skipped_status : EX_NOUSER,
	    "cannot send %ju of %ju messages%s: they are in '%s'", (uintmax_t)all,
	    (uintmax_t)(s->ledger.counts.accepted + s->ledger.bad), causes, s->rejects.name);
}

/* A checkpoint does not pass a record that has failed, and a follower meets it again. */
static void
suggest_skip(const struct sender *s)
{
	uint64_t failed = s->ledger.bad + s->ledger.counts.refused + (s->plan.target.route == ROUTE_YES ? s->ledger.counts.returned : 0);

	if (failed > 0 && !s->in.whole && (s->follow != NULL || s->checkpoint.state.path != NULL))
		tool_warn("no run gets past a record that keeps failing; to set such records aside, "
		    "use --on-error=skip --reject-file FILE");
}

static void
report(struct sender *s)
{
	if (s->plan.skip)
		report_rejected(s);
	if (s->ledger.counts.returned > 0 && s->plan.target.route == ROUTE_YES)
		report_returned(s);
	if (s->ledger.counts.nacked > 0)
		report_nacked(s);
	if (!s->plan.skip)
		suggest_skip(s);
}

static void
summarize(const struct sender *s)
{
	const struct rmq_counts *c = &s->ledger.counts;
	char refused[40] = "";

	if (c->refused + s->ledger.bad > 0)
		snprintf(refused, sizeof refused, " refused=%ju", (uintmax_t)(c->refused + s->ledger.bad));
	tool_warn("confirmed=%ju returned=%ju nacked=%ju%s in-doubt=%ju unsent=%ju next-input-offset=%ju",
	    (uintmax_t)c->confirmed, (uintmax_t)c->returned, (uintmax_t)c->nacked, refused,
	    (uintmax_t)c->in_doubt, (uintmax_t)ledger_totals(&s->ledger).unsent, (uintmax_t)ledger_position(&s->ledger).offset);
}

bool
end_write_report(const struct sender *s, int status, const char *error)
{
	const struct rmq_counts *c = &s->ledger.counts;
	struct totals totals = { c->confirmed, c->returned, c->nacked, c->refused + s->ledger.bad, c->in_doubt };
	bool started = s->ledger.records.size > 0;

	if (publish_options.report == NULL || status == EX_USAGE)
		return true;
	if (started) {
		totals.unsent = ledger_totals(&s->ledger).unsent;
		totals.next_offset = ledger_position(&s->ledger).offset;
	}
	if (report_write(publish_options.report, started ? &totals : NULL, status, error))
		return true;
	tool_warn("cannot write report '%s': %s", publish_options.report, strerror(errno));
	return false;
}

static void
chat(struct sender *s)
{
	const char *key = s->plan.target.routing_key;
	char *safe_body, *safe_key;

	safe_body = escape_for(isatty(STDOUT_FILENO), s->message.body.data, s->message.body.len);
	safe_key = escape_for(isatty(STDOUT_FILENO), key, strlen(key));
	if (safe_body == NULL || safe_key == NULL)
		tool_warn("cannot tell about the message: out of memory");
	else if (s->plan.target.show_key)
		printf(" [x] Sent '%s':'%s'\n", safe_key, safe_body);
	else
		printf(" [x] Sent '%s'\n", safe_body);
	if (fflush(stdout) == EOF)
		sender_fail(s, EX_IOERR, "cannot write standard output: %s", strerror(errno));
	free(safe_key);
	free(safe_body);
}

static void
report_sent(const struct sender *s)
{
	uint64_t n = s->in.whole ? s->message.body.len : s->ledger.counts.accepted;

	if (tool_has_terminal() && publish_options.chat == CHAT_AUTO && (s->in.name != NULL || s->plan.target.show_name))
		tool_warn("sent %ju %s%s to %s", (uintmax_t)n, s->in.whole ? "byte" : "message", plural(n),
		    s->plan.target.name);
}

/* A signal is passed on unless all of the input was read and confirmed all the same. */
static bool
is_unfinished(const struct sender *s)
{
	bool read = s->next == INPUT_END || (s->in.whole && s->in.records > 0);

	return s->shutdown.signal != 0 && s->status == EX_OK && (!read || s->ledger.counts.unsettled > 0);
}

static void
discard(struct sender *s)
{
	rmq_free(s->mq);
	records_free(&s->ledger.records);
	rejects_close(&s->rejects);
	follow_close(s->follow);
	input_close(&s->in);
}

int
end_conclude(struct sender *s)
{
	const char *unsaved;
	bool unfinished;

	progress_clear();
	if (s->next == INPUT_END && !s->checkpoint.resumed)
		source_check_match_at_end(&s->in);
	track_settle(s);
	if (rmq_failed(s->mq) && s->shutdown.stage != SEND_ABANDONED)
		report_error(s);
	if ((unsaved = track_save(s)) != NULL)
		sender_fail(s, EX_IOERR, "%s", unsaved);
	if (is_unfinished(s) && s->shutdown.spools_at_signal)
		sender_fail(s, EX_UNAVAILABLE, "interrupted before a broker took it");
	unfinished = is_unfinished(s);
	report(s);
	unfinished = unfinished && (s->plan.skip || s->status == EX_OK);	/* what was set aside hides no signal */
	if (sender_chats(s) && s->status == EX_OK && !unfinished)
		chat(s);
	if (s->status == EX_OK && !unfinished)
		report_sent(s);
	if (s->status != EX_OK || unfinished)
		unsent_report(s);
	if (connect_verbose ||
	    ((s->status != EX_OK || unfinished) && s->ledger.counts.accepted + s->ledger.bad + ledger_totals(&s->ledger).unsent > 0 && !s->plan.single))
		summarize(s);
	if (!unfinished)
		keep_message(s);
	else if (s->plan.spool != NULL)
		tool_warn("interrupted; nothing was sent or saved in spool '%s'", s->plan.spool);
	tool_before_failure = NULL;
	if (!end_write_report(s, unfinished ? 128 + s->shutdown.signal : s->status, s->error)) {
		s->status = s->status != EX_OK ? s->status : EX_CANTCREAT;
		unfinished = false;
	}
	if (s->link.up && s->shutdown.stage != SEND_ABANDONED)
		loop_goodbye(s->mq);
	eager_remember(s->mq);
	discard(s);
	if (unfinished)
		loop_die(s->shutdown.signal);
	return s->status;
}
