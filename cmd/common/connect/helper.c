/* SPDX-License-Identifier: MIT */
/* See helper.h. */

#include <sys/wait.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#include "connect/helper.h"
#include "connect/password.h"
#include "process/capture.h"
#include "tool/ulimit.h"
#include "tool/words.h"

enum { LIMIT_MS = 60 * 1000, HEAD = PASSWORD_LONGEST + 2 };

extern char **environ;

static char		 name[64];	/* its first word: the others may be secret */
static struct capture	 capture;

static bool
cannot_start(const struct job_error *why, struct rmq_error *e)
{
	if (why->fault == JOB_NO_RESOURCES)
		return rmq_fail(e, RMQ_SYSTEM, 0, "cannot run the password command: %s", ulimit_strerror(why->code));
	return rmq_fail(e, RMQ_CONFIG, 0, "cannot get a password from '%s': %s", name, strerror(why->code));
}

bool
helper_start(const char *command, const char *directory, struct rmq_error *e)
{
	const struct capture_options options = { .timeout_ms = LIMIT_MS, .head = HEAD };
	char *words = strdup(command), **argv = words != NULL ? words_split(words) : NULL;
	const struct job job = { .argv = argv, .env = environ, .directory = directory, .in_our_group = true };
	struct job_error why = { JOB_NO_RESOURCES, ENOMEM };
	bool started = false;

	if (argv != NULL) {
		snprintf(name, sizeof name, "%s", argv[0]);
		job_isolate();
		started = capture_start(&capture, job, options, &why);
	}
	free(argv);
	free(words);
	return started || cannot_start(&why, e);
}

bool
helper_runs(void)
{
	return capture.pid != 0;
}

int
helper_fd(void)
{
	return helper_runs() ? capture.fd : -1;
}

int64_t
helper_time(void)
{
	return helper_runs() ? capture_deadline(&capture) : -1;
}

static size_t
first_line_length(void)
{
	const char *newline = memchr(capture.output.data, '\n', capture.output.len);

	return newline != NULL ? (size_t)(newline - capture.output.data) : capture.output.len;
}

/* NULL: it has ended well. */
static const char *
failure(enum capture_state state)
{
	static char words[80];

	if (state == CAPTURE_TIMED_OUT)
		return "it did not end within 60 s";
	job_describe(capture.status, words, sizeof words);
	return job_succeeded(capture.status) ? NULL : words;
}

static bool
is_temporary(enum capture_state state)
{
	return state == CAPTURE_TIMED_OUT || (WIFEXITED(capture.status) && WEXITSTATUS(capture.status) == EX_TEMPFAIL);
}

bool
helper_look(char **password, struct rmq_error *e)
{
	enum capture_state state = capture_poll(&capture);
	size_t len = first_line_length();
	const char *wrong;

	if (state == CAPTURE_RUNNING && len < HEAD)
		return false;
	capture_kill(&capture);
	wrong = len < HEAD ? failure(state) : NULL;
	*password = wrong == NULL ? password_take(capture.output.data, len, &wrong) : NULL;
	if (*password == NULL)
		rmq_fail(e, RMQ_CONFIG, is_temporary(state) ? EX_TEMPFAIL : 0,
		    "cannot get a password from '%s': %s", name, wrong);
	explicit_bzero(capture.output.data, capture.output.size);
	rmq_buffer_free(&capture.output);
	return true;
}
