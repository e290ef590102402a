/* SPDX-License-Identifier: MIT */
/* See trial.h. */
#include "consumer/trial.h"

struct trial_step
trial_decide(const struct trial_facts *f)
{
	if (!f->expired && f->ready > 0 && !f->recounted)
		return (struct trial_step){ TRIAL_RECOUNT, 0 };
	if (!f->expired)
		return (struct trial_step){ TRIAL_WAIT, f->ready < 0 ? TRIAL_BLIND_WAIT_MS : 0 };
	if (f->recovers && f->unsettled == 0)
		return (struct trial_step){ TRIAL_TAKE_OVER, 0 };
	if (f->ready > 0)
		return (struct trial_step){ TRIAL_GIVE_UP, 0 };
	return (struct trial_step){ TRIAL_POSTPONE, f->ready == 0 ? TRIAL_POLL_MS : TRIAL_BLIND_RETRY_MS };
}
