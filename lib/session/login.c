/* SPDX-License-Identifier: MIT */
/* Passwords that change, and tokens that end: when the next one is asked for, and what becomes of it. */
#include <string.h>

#include "session/session.h"

enum { LEAST_PAUSE = 1000, PAUSE_AT_END = 10000 };	/* ms until the next one is asked for */

bool
rmq_wants_password(const struct rmq *mq)
{
	return mq->login.state == LOGIN_ASKED_FOR && mq->state < SESSION_LEAVING;
}

bool
login_is_there(struct rmq *mq)
{
	bool there = !mq->config.new_passwords || mq->login.state == LOGIN_NEW;

	mq->login.state = there ? LOGIN_USED : LOGIN_ASKED_FOR;
	if (!there && mq->connection.error.status == RMQ_OK)
		rmq_fail(&mq->connection.error, RMQ_UNAVAILABLE, 0, "timed out waiting for the password");
	return there;
}

bool
login_has_ended(const struct rmq *mq)
{
	return mq->login.end != SESSION_NEVER && rmq_now() >= mq->login.end;
}

/* The reason stands at the end of the broker's text, which is cut at 255 bytes. */
bool
login_may_help(const struct rmq *mq, const struct refusal *r)
{
	return refusal_is_temporary(r) || (r->code == AMQP_ACCESS_REFUSED && login_has_ended(mq));
}

void
login_timer(struct rmq *mq, int64_t now)
{
	if (now < mq->login.renew_at)
		return;
	mq->login.renew_at = SESSION_NEVER;
	mq->login.state = LOGIN_ASKED_FOR;
}

/* While there is time left: who writes the token to a file may do so rather late. */
static int64_t
pause_before(int64_t end, int64_t now)
{
	int64_t most = (end - now) / 4 * 3;

	if (end <= now)
		return PAUSE_AT_END;
	return most > LEAST_PAUSE ? most : LEAST_PAUSE;
}

void
rmq_renew_password(struct rmq *mq, int64_t end)
{
	int64_t now = rmq_now();

	if (!mq->config.new_passwords)
		return;
	mq->login.end = end < 0 ? SESSION_NEVER : end;
	mq->login.renew_at = end < 0 ? SESSION_NEVER : now + pause_before(end, now);
	if (mq->connection.state == CONNECTION_OPEN) {
		mq->login.state = LOGIN_USED;
		if (end >= 0)
			connection_renew(&mq->connection);
	} else if (mq->login.state == LOGIN_ASKED_FOR) {
		mq->login.state = LOGIN_NEW;
		mq->retry_at = now;
	}
}

bool
rmq_password_failed(struct rmq *mq, const struct rmq_error *why)
{
	if (!mq->config.keep_trying || !rmq_wants_password(mq) || mq->state != SESSION_WAITING)
		return false;
	mq->connection.error = *why;
	strlcpy(mq->trouble, why->text, sizeof mq->trouble);
	keep_trying_note(mq, why);
	return true;
}
