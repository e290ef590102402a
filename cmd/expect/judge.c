/* SPDX-License-Identifier: MIT */
/* See judge.h. */

#include <sys/stat.h>
#include <sys/wait.h>

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "broker/duplicate.h"
#include "expect/judge.h"
#include "process/job.h"
#include "tool/tool.h"
#include "tool/words.h"

enum { LAST_WORDS = 300 };	/* bytes of what it said when it failed */

struct hearing {
	STAILQ_ENTRY(hearing)	 next;
	struct rmq_delivery	 delivery;
	char			*copy;
};

static _Noreturn void
fail_for_memory(void)
{
	tool_fail(EX_OSERR, "cannot judge a message: out of memory");
}

void
judge_prepare(struct judge *j, const char *words)
{
	STAILQ_INIT(&j->line);
	j->output = -1;
	if (words == NULL)
		return;
	if ((j->words = strdup(words)) == NULL || (j->command.argv = words_split(j->words)) == NULL)
		fail_for_memory();
}

bool
judge_is_there(const struct judge *j)
{
	return j->command.argv != NULL;
}

bool
judge_is_busy(const struct judge *j)
{
	return !STAILQ_EMPTY(&j->line);
}

void
judge_add(struct judge *j, const struct rmq_delivery *d)
{
	struct hearing *h = calloc(1, sizeof *h);

	if (h == NULL)
		fail_for_memory();
	h->delivery = *d;
	if ((h->copy = duplicate_bytes(&h->delivery)) == NULL)
		fail_for_memory();
	STAILQ_INSERT_TAIL(&j->line, h, next);
}

/* What a worker's command would be told. */
static char **
describe(struct judge *j, struct rmq *mq, const struct rmq_delivery *d)
{
	struct rmq_properties properties = { 0 };
	struct rmq_error error;
	const struct environ_source from = { .delivery = d, .properties = &properties, .queue = rmq_named_queue(mq) };

	if (!rmq_decode_properties(mq, d, &properties, &error))
		properties = (struct rmq_properties){ 0 };
	if (!environ_make(&j->environ, &from))
		fail_for_memory();
	return j->environ.vars;
}

void
judge_begin(struct judge *j, struct rmq *mq, struct result *result)
{
	const struct hearing *h = STAILQ_FIRST(&j->line);
	struct job job = { .argv = j->command.argv };

	if (h == NULL || j->output != -1)
		return;
	if ((j->output = job_nameless_file()) == -1) {
		result_fail(result, EX_OSERR, "cannot run %s: %s", job.argv[0], strerror(errno));
		return;
	}
	job.env = describe(j, mq, &h->delivery);
	job.input = h->delivery.body;
	job.output = job.errors = j->output;
	command_launch(&j->command, &job, result);
}

/* Without its last newline. */
static struct rmq_bytes
read_output(struct judge *j)
{
	struct stat st;
	off_t from = 0;
	ssize_t n;

	if (fstat(j->output, &st) == 0 && st.st_size > (off_t)sizeof j->said)
		from = st.st_size - (off_t)sizeof j->said;
	n = pread(j->output, j->said, sizeof j->said, from);
	if (n > 0 && j->said[n - 1] == '\n')
		n--;
	return (struct rmq_bytes){ n > 0 ? (size_t)n : 0, j->said };
}

/* What a shell or env(1) could not run has its status, too. */
static void
fail(const struct judge *j, struct rmq_bytes said, struct result *result)
{
	int status = WIFEXITED(j->command.status) ? WEXITSTATUS(j->command.status) : 0;
	int shown = said.len > LAST_WORDS ? LAST_WORDS : (int)said.len;
	char end[128];

	job_describe(j->command.status, end, sizeof end);
	result_fail(result, status == 126 || status == 127 ? status : EX_SOFTWARE,
	    "cannot judge a message: %s ended with %s%s%.*s", j->command.argv[0], end, shown > 0 ? ": " : "", shown,
	    (const char *)said.data + said.len - shown);
}

const struct rmq_delivery *
judge_ruling(struct judge *j, struct ruling *ruling, struct result *result)
{
	int status = j->command.status;

	if (j->output == -1 || j->command.pid != 0)
		return NULL;
	ruling->said = read_output(j);
	ruling->fits = job_succeeded(status);
	if (!ruling->fits && !(WIFEXITED(status) && WEXITSTATUS(status) == 1)) {
		fail(j, ruling->said, result);
		return NULL;
	}
	j->decided++;
	return &STAILQ_FIRST(&j->line)->delivery;
}

void
judge_end(struct judge *j)
{
	struct hearing *h = STAILQ_FIRST(&j->line);

	if (j->output != -1)
		close(j->output);
	j->output = -1;
	STAILQ_REMOVE_HEAD(&j->line, next);
	free(h->copy);
	free(h);
}

void
judge_free(struct judge *j)
{
	while (judge_is_busy(j))
		judge_end(j);
	environ_free(&j->environ);
	free(j->command.argv);
	free(j->words);
}
