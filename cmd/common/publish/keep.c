/* SPDX-License-Identifier: MIT */
/* --spool: a message that no broker takes now waits on the disk.  See spool/store/store.h. */

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "connect/connect.h"
#include "connect/renewal.h"
#include "loop/loop.h"
#include "loop/status.h"
#include "publish/sender.h"
#include "spool/store/entry.h"
#include "spool/store/store.h"
#include "tool/cmdline.h"
#include "tool/tool.h"

void
keep_start(const char *dir)
{
	if (!store_open(dir, true))
		tool_fail(EX_CANTCREAT, "cannot use spool '%s': %s", dir, strerror(errno));
}

void
keep_check_order(struct sender *s)
{
	if (store_waits(s->plan.spool))
		s->offline = "it must not overtake earlier messages in the spool";
}

/* Reads the message into the input's buffer.  Returns the signal that interrupted this, or 0. */
static int
read_input(struct sender *s)
{
	struct pollfd input = { .fd = s->in.fd, .events = POLLIN };
	int sig = 0;

	while (sig == 0 && input_peek(&s->in, NULL) == INPUT_MORE) {
		loop_wait(NULL, 0, &input, 1, -1);
		if (input.revents != 0)
			feed_readable(s);
		sig = loop_signal();
	}
	return sig;
}

/*
 * Behind waiting messages, the input is read first, because a flush may empty the spool meanwhile; any failure of the
 * command then saves the message.  Otherwise the input is only watched for its end, so that a failure leaves a pipe
 * unread.  An interrupted command is left to the SIGTERM that it gets at our exit, so that it can clean up.
 */
int
keep_await_password(struct sender *s)
{
	static struct rmq_error error;
	struct pollfd fds[] = { { .fd = s->in.fd }, { .events = POLLIN } };
	bool done = false, reads_first = store_waits(s->plan.spool);
	int sig;

	loop_catch_end();
	sig = reads_first ? read_input(s) : 0;
	keep_check_order(s);
	while (s->offline == NULL && !done && sig == 0) {
		done = renewal_fetch(&error);
		fds[1].fd = renewal_fd();
		loop_wait(NULL, 0, fds, 2, done ? 0 : renewal_time());
		if (fds[0].revents != 0) {
			shutdown_note_input_end(&s->shutdown, rmq_now());
			fds[0].fd = -1;
		}
		sig = loop_signal();
	}
	if (error.code == EX_TEMPFAIL || (error.status != RMQ_OK && reads_first))
		s->offline = error.text;
	else if (error.status != RMQ_OK && sig == 0)
		tool_fail(status_of(error.status), "%s", error.text);
	return sig;
}

/* The session has checked the message, but has not sent any of it. */
void
keep_if_offline(struct sender *s)
{
	if (s->offline == NULL || s->in.records == 0)
		return;
	sender_fail(s, EX_UNAVAILABLE, "%s", s->offline);
	shutdown_enter(&s->shutdown, SEND_ABANDONED);
}

/* The reader of this line may have another directory and environment, and a spool stores no URL. */
static void
report_saved(const char *dir, const char *why)
{
	char absolute[PATH_MAX];

	tool_warn("saved the message in spool '%s': %s; it stays there until you run%s: rmq spool flush %s", dir, why,
	    connect_same_options(ADVISED_ELSEWHERE), cmdline_word(realpath(dir, absolute) != NULL ? absolute : dir));
}

bool
keep_message(const struct sender *s, const char *why)
{
	const struct target *t = &s->plan.target;
	const struct place place = { t->route, t->declare_queue, t->declare_exchange };
	struct rmq_buffer text = { 0 };
	bool saved;

	errno = ENOMEM;
	saved = entry_write(&s->message, &place, &text) && store_put(s->plan.spool, text.data);
	if (saved)
		report_saved(s->plan.spool, why);
	else
		tool_warn("cannot keep the message in spool '%s': %s; %s", s->plan.spool, strerror(errno), why);
	rmq_buffer_free(&text);
	return saved;
}
