/* SPDX-License-Identifier: MIT */
/* See renewal.h. */

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/helper.h"
#include "connect/password.h"
#include "connect/private.h"
#include "connect/renewal.h"
#include "connect/token.h"
#include "tool/tool.h"

enum { PIPE_TIME = 60 * 1000, FILE_TIME = 1000, PAUSE_LEAST = 1000, PAUSE_MOST = 30 * 1000 };	/* ms */
enum { FRESH_TIME = 30 * 1000 };	/* ms that a token must have left to be used without asking for another */

static struct password_from from;
static struct urls	*urls;		/* NULL: there are no later ones */
static int64_t		 end;		/* of the last one; see token_end() */
static bool		 unused;	/* nobody was told of it yet */
static bool		 missing;	/* not even the first one could be read */
static bool		 defers;	/* see renewal_defer() */
static int64_t		 pause_time, again_at;	/* after a failure */
static int64_t		 wake_at = -1;	/* to try again; -1: nobody asks for that */

static char *
await_helper(struct rmq_error *e)
{
	struct pollfd p = { .events = POLLIN };
	char *password = NULL;
	int64_t left;

	if (!helper_start(from.name, from.directory, e))
		return NULL;
	while (!helper_look(&password, e)) {
		p.fd = helper_fd();
		left = helper_time() - rmq_now();
		poll(&p, 1, left > 0 ? (int)left : 0);
	}
	return password;
}

static char *
await_password(struct rmq_error *e)
{
	char *password = from.source == PASSWORD_OF_COMMAND ? await_helper(e) :
	    password_from_file(from.name, PIPE_TIME, e);

	if (password != NULL)
		end = token_end(password);
	return password;
}

char *
renewal_first(const struct password_from *source, bool keep_trying)
{
	struct rmq_error e = { 0 };
	char *password;

	from = *source;
	if (defers && from.source == PASSWORD_OF_COMMAND)
		missing = true;
	else
		missing = (password = await_password(&e)) == NULL && keep_trying &&
		    (from.source == PASSWORD_OF_COMMAND || private_lasts(from.name) || access(from.name, F_OK) == -1);
	if (missing)
		password = strdup("");
	if (password == NULL)
		tool_fail(e.status == RMQ_SYSTEM ? EX_OSERR : EX_CONFIG, "%s", e.text);
	return password;
}

/* Using a fresh token spares its issuer a request for each job. */
char *
renewal_inherited(const struct password_from *source, const char *current)
{
	struct rmq_error e = { 0 };
	char *password;

	from = *source;
	end = token_end(current);
	if (end > rmq_now() + FRESH_TIME)
		return NULL;
	if ((password = await_password(&e)) != NULL)
		return password;
	if (end >= 0)
		tool_warn("warning: the inherited token will not be renewed: %s", e.text);
	from.source = PASSWORD_OF_URL;
	return NULL;
}

bool
renewal_begin(struct urls *ours)
{
	if (missing || from.source == PASSWORD_OF_COMMAND ||
	    (from.source == PASSWORD_OF_FILE && private_lasts(from.name)))
		urls = ours;
	unused = !missing;
	return urls != NULL;
}

const struct password_from *
renewal_source(void)
{
	return urls != NULL ? &from : NULL;
}

static void
keep(char *password)
{
	struct rmq_uri *u;

	missing = false;
	end = token_end(password);
	for (size_t i = 0; i < urls->count; i++) {
		u = &urls->uris[i];
		if (strcmp(u->user, urls->uris[0].user) != 0)
			continue;
		explicit_bzero(u->password, strlen(u->password));
		free(u->password);
		u->password = tool_allocated(strdup(password));
	}
	explicit_bzero(password, strlen(password));
	free(password);
}

bool
renewal_refresh(void)
{
	if (urls != NULL)
		keep(renewal_first(&from, false));
	return urls != NULL;
}

void
renewal_require(void)
{
	if (missing)
		renewal_refresh();
}

/* False: it is on its way.  NULL: there is none. */
static bool
find_next(char **password, struct rmq_error *e)
{
	*password = NULL;
	if (from.source == PASSWORD_OF_FILE)
		*password = password_from_file(from.name, FILE_TIME, e);
	else if (helper_runs() || helper_start(from.name, from.directory, e))
		return helper_look(password, e);
	return true;
}

void
renewal_defer(void)
{
	defers = true;
}

bool
renewal_is_deferred(void)
{
	return defers && missing;
}

bool
renewal_fetch(struct rmq_error *error)
{
	char *password;

	if (!find_next(&password, error))
		return false;
	if (password != NULL) {
		password_warn(password);
		keep(password);
		unused = true;
	}
	return true;
}

static void
try_later(struct rmq *const *sessions, size_t n, const struct rmq_error *e)
{
	bool is_cause = false;

	for (size_t i = 0; i < n; i++)
		is_cause |= sessions[i] != NULL && rmq_password_failed(sessions[i], e);
	if (pause_time == 0 && !is_cause)
		tool_warn("%s; trying again", e->text);
	pause_time = pause_time == 0 ? PAUSE_LEAST : 2 * pause_time > PAUSE_MOST ? PAUSE_MOST : 2 * pause_time;
	again_at = wake_at = rmq_now() + pause_time;
}

static bool
is_wanted(struct rmq *const *sessions, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (sessions[i] != NULL && rmq_wants_password(sessions[i]))
			return true;
	return false;
}

void
renewal_serve(struct rmq *const *sessions, size_t n)
{
	struct rmq_error e = { 0 };
	char *password;

	wake_at = -1;
	if (urls == NULL || (!helper_runs() && !is_wanted(sessions, n)))
		return;
	if (!helper_runs() && rmq_now() < again_at) {
		wake_at = again_at;
		return;
	}
	if (!unused) {
		if (!find_next(&password, &e))
			return;
		if (password == NULL) {
			try_later(sessions, n, &e);
			return;
		}
		keep(password);
	}
	unused = false;
	pause_time = 0;
	for (size_t i = 0; i < n; i++)
		if (sessions[i] != NULL)
			rmq_renew_password(sessions[i], end);
}

int
renewal_fd(void)
{
	return helper_fd();
}

int64_t
renewal_time(void)
{
	return helper_runs() ? helper_time() : wake_at;
}
