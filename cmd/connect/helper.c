/* SPDX-License-Identifier: MIT */
/* See helper.h. */

#include <sys/wait.h>

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/helper.h"
#include "connect/password.h"
#include "loop/signals.h"
#include "tool/words.h"

enum { LIMIT = 60 * 1000, GLANCE = 10 };	/* ms: for all of it; between looks for its end */
enum { READS = 64 };				/* in a turn, more than what a pipe holds */

static struct {
	char		 name[64];	/* its first word: the others may be secret */
	pid_t		 pid;		/* 0: none runs */
	int		 output;	/* -1: that has ended */
	int		 status;	/* of waitpid(), once it is */
	bool		 ended;
	int64_t		 until;
	size_t		 len;
	char		 text[PASSWORD_LONGEST + 2];
} it = { .output = -1 };

static _Noreturn void
become(char *const argv[], int output)
{
	struct sigaction end = { .sa_handler = SIG_DFL };
	int input = open("/dev/null", O_RDONLY);

	if (input == -1 || dup2(input, STDIN_FILENO) == -1 || dup2(output, STDOUT_FILENO) == -1)
		_exit(126);
	closefrom(STDERR_FILENO + 1);
	sigaction(SIGPIPE, &end, NULL);
	sigaction(SIGXFSZ, &end, NULL);
	signals_leave_to_child();
	execvp(argv[0], argv);
	_exit(errno == ENOENT ? 127 : 126);
}

static bool
launch(char *const argv[])
{
	struct sigaction now;
	int fds[2];

	if (pipe2(fds, O_CLOEXEC) == -1)
		return false;
	if (sigaction(SIGCHLD, NULL, &now) == 0 && now.sa_handler == SIG_IGN)
		signal(SIGCHLD, SIG_DFL);	/* or nobody would hear of its status */
	if ((it.pid = fork()) == 0)
		become(argv, fds[1]);
	close(fds[1]);
	if (it.pid == -1) {
		it.pid = 0;
		close(fds[0]);
		return false;
	}
	fcntl(fds[0], F_SETFL, O_NONBLOCK);
	it.output = fds[0];
	return true;
}

bool
helper_start(const char *command, struct rmq_error *e)
{
	char *words = strdup(command), **argv = words != NULL ? words_split(words) : NULL;
	bool ok = argv != NULL;

	it.ended = false;
	it.len = 0;
	it.until = rmq_now() + LIMIT;
	if (ok) {
		snprintf(it.name, sizeof it.name, "%s", argv[0]);
		ok = launch(argv);
	}
	if (!ok)
		rmq_fail(e, RMQ_SYSTEM, 0, "cannot run the password command: %s", strerror(errno));
	free(argv);
	free(words);
	return ok;
}

bool
helper_runs(void)
{
	return it.pid != 0;
}

int
helper_fd(void)
{
	return it.output;
}

/* What it leaves behind in the background may keep its output open. */
static bool
has_said_all(void)
{
	return it.output == -1 || (it.len > 0 && it.text[it.len - 1] == '\n');
}

int64_t
helper_time(void)
{
	if (it.pid == 0)
		return -1;
	return has_said_all() ? rmq_now() + GLANCE : it.until;
}

void
helper_reaped(pid_t pid, int status)
{
	if (pid <= 0 || pid != it.pid)
		return;
	it.ended = true;
	it.status = status;
}

static void
close_output(void)
{
	if (it.output != -1)
		close(it.output);
	it.output = -1;
}

/* Then its end does not matter. */
static bool
is_too_long(void)
{
	return it.len == sizeof it.text - 1 && it.text[it.len - 1] != '\n';
}

/* Behind the first line it may say what it likes. */
static void
read_output(void)
{
	char *newline;
	ssize_t n;

	for (int reads = 0; reads < READS && it.output != -1 && !is_too_long(); reads++) {
		n = read(it.output, it.text + it.len, sizeof it.text - it.len);
		if (n == -1 && errno == EINTR)
			continue;
		if (n == -1 && errno == EAGAIN)
			return;
		if (n <= 0) {
			close_output();
			return;
		}
		it.len += (size_t)n;
		if ((newline = memchr(it.text, '\n', it.len)) != NULL)
			it.len = (size_t)(newline - it.text) + 1;
		else if (it.len == sizeof it.text)
			it.len--;
	}
}

/* NULL: it has ended well. */
static const char *
failure(void)
{
	static char words[80];

	if (is_too_long())
		return NULL;
	if (!it.ended)
		return "it did not end within 60 s";
	if (WIFSIGNALED(it.status))
		snprintf(words, sizeof words, "signal %d (%s)", WTERMSIG(it.status), strsignal(WTERMSIG(it.status)));
	else
		snprintf(words, sizeof words, "exit status %d%s", WEXITSTATUS(it.status),
		    WEXITSTATUS(it.status) == 127 ? " (not found)" : "");
	return it.status == 0 ? NULL : words;
}

static char *
take_password(struct rmq_error *e)
{
	const char *wrong = failure();
	char *password = NULL;

	if (it.len > 0 && it.text[it.len - 1] == '\n')
		it.len--;
	if (wrong == NULL)
		password = password_take(it.text, it.len, &wrong);
	if (password == NULL)
		rmq_fail(e, RMQ_CONFIG, 0, "cannot get a password from '%s': %s", it.name, wrong);
	explicit_bzero(it.text, sizeof it.text);
	return password;
}

bool
helper_look(char **password, struct rmq_error *e)
{
	bool late = rmq_now() >= it.until;
	int status;

	read_output();
	if (!it.ended && has_said_all() && waitpid(it.pid, &status, WNOHANG) == it.pid)
		helper_reaped(it.pid, status);
	if (!it.ended && !late && !is_too_long())
		return false;
	if (!it.ended && kill(it.pid, SIGKILL) == 0)
		waitpid(it.pid, &status, 0);
	close_output();
	*password = take_password(e);
	it.pid = 0;
	return true;
}
