/* SPDX-License-Identifier: MIT */
/* See verdict.h. */
#include <signal.h>

#include "move/verdict.h"
#include "tool/tool.h"

/* These statuses claim that nothing is in doubt. */
static bool
is_incomplete(int status)
{
	return status == EX_FEWER || status == EX_UNAVAILABLE;
}

/* Returns the first failure.  One that only follows from an earlier one gets no line. */
static enum move_cause
judge_failures(const struct move_facts *f, struct move_verdict *v)
{
	const uint64_t *stayed = f->totals.stayed;
	const int statuses[MOVE_FAILURES] = {
		[MOVE_RUN] = f->run_status, [MOVE_TARGET] = f->target_status, [MOVE_SOURCE] = f->source_status,
		[MOVE_STAYED + (int)STAY_RETURNED] = stayed[STAY_RETURNED] > 0 ? EX_NOUSER : EX_OK,
		[MOVE_STAYED + (int)STAY_REFUSED] = stayed[STAY_REFUSED] > 0 ? f->refused_status : EX_OK,
		[MOVE_STAYED + (int)STAY_NACKED] = stayed[STAY_NACKED] > 0 ? EX_TEMPFAIL : EX_OK,
		[MOVE_STAYED + (int)STAY_NOWHERE] = stayed[STAY_NOWHERE] > 0 ? EX_DATAERR : EX_OK,
		[MOVE_STAYED + (int)STAY_UNTRANSFORMED] = stayed[STAY_UNTRANSFORMED] > 0 ? EX_DATAERR : EX_OK,
		[MOVE_GREW] = f->grew && stayed[STAY_NACKED] == 0 ? EX_TEMPFAIL : EX_OK,
		[MOVE_PREFETCH_FULL] = f->prefetch_full && stayed[STAY_REPEATED] == 0 ? EX_FEWER : EX_OK,
		[MOVE_FEWER] = f->totals.selected < f->count && f->signal != SIGINT ? EX_FEWER : EX_OK,
	};
	enum move_cause first = MOVE_FAILURES;

	for (enum move_cause c = MOVE_RUN; c < MOVE_FAILURES; c++) {
		v->reports[c] = statuses[c] != EX_OK;
		if (v->reports[c] && v->status == EX_OK)
			first = c;
		if (first == c || (is_incomplete(v->status) && statuses[c] == EX_TEMPFAIL && c != MOVE_GREW))
			v->status = statuses[c];
	}
	v->reports[MOVE_SOURCE] &= f->source_status != f->run_status && !f->same_error;
	v->reports[MOVE_FEWER] &= first == MOVE_FEWER || f->drained || f->signal != 0;
	return first;
}

/* Returns whether the status must be 75.  `fatal': the move as a whole has failed, with a status that says why. */
static bool
judge_doubts(const struct move_facts *f, struct move_verdict *v, bool fatal)
{
	const struct move_totals *t = &f->totals;
	bool overdue = f->publishes && t->in_flight > 0 && f->target_status == EX_OK;
	bool last_acks = !fatal && (f->lost_at_end || (!f->closed && t->moved > 0));
	bool replaceable = v->status == EX_OK || is_incomplete(v->status);
	bool abandoned = f->abandoned && (v->status == EX_OK || v->worked), skipped = move_examined(t) > t->selected;

	v->reports[MOVE_LAST_ACKS] = f->lost_at_end || (last_acks && !overdue && f->unverified_acks == 0);
	v->reports[MOVE_ABANDONED] = abandoned && (skipped || (replaceable && !overdue && !last_acks));
	return overdue || last_acks || (f->retries_ended && t->stayed[STAY_NACKED] > 0) ||
	    (replaceable && (abandoned || f->copy_failed)) ||
	    (is_incomplete(v->status) && t->again + f->lost_acks + f->unverified_acks > 0);
}

struct move_verdict
move_verdict_decide(const struct move_facts *f)
{
	const struct move_totals *t = &f->totals;
	struct move_verdict v = { .worked = move_examined(t) + t->stayed[STAY_REFUSED] > 0,
	    .resent = f->resent > t->in_flight ? f->resent - t->in_flight : 0 };
	bool failed = judge_failures(f, &v) <= MOVE_SOURCE, cut_short = !f->drained && !f->prefetch_full;

	if (judge_doubts(f, &v, failed && !is_incomplete(v.status)))
		v.status = EX_TEMPFAIL;
	if (!failed && f->signal != SIGINT) {
		v.reports[MOVE_CUT_SHORT] = cut_short &&
		    ((f->until_done && v.status == EX_OK) || (f->signal != 0 && f->count == 0));
		v.reports[MOVE_LEFT_OUT] = !cut_short && f->until_done && (t->stayed[STAY_REPEATED] > 0 || f->left_out);
	}
	if (v.status == EX_OK && f->until_done && (v.reports[MOVE_CUT_SHORT] || v.reports[MOVE_LEFT_OUT]))
		v.status = EX_FEWER;
	v.by_signal = f->signal == SIGINT && v.status == EX_OK;
	v.reports[MOVE_UNVERIFIED] = f->unverified_acks > 0 && v.status != EX_OK;
	v.in_doubt = t->in_flight + t->again + f->lost_acks + f->redelivered + v.resent + f->rerouted +
	    (v.reports[MOVE_UNVERIFIED] ? f->unverified_acks : 0);
	/* A failed target's error stands for its unconfirmed copies, unless other numbers add to the total. */
	v.reports[MOVE_UNCONFIRMED] = f->publishes && t->in_flight > 0 &&
	    (f->target_status == EX_OK || v.in_doubt > t->in_flight);
	return v;
}
