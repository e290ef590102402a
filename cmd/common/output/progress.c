/* SPDX-License-Identifier: MIT */
/* See progress.h. */

#include <sys/ioctl.h>
#include <sys/stat.h>

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include <rmq.h>

#include "output/progress.h"
#include "tool/tool.h"

enum { PATIENCE = 1000, PAUSE = 500, USUAL_WIDTH = 80 };	/* ms, ms, columns */

static struct {
	bool		 wanted, shown;
	int64_t		 started, told;		/* rmq_now(); told 0: not yet */
	uint64_t	 done;			/* when it was told last */
	double		 rate;			/* a second, smoothed */
} progress;

struct line {
	char		 text[256];
	size_t		 room;
};

bool
progress_beside_output(void)
{
	struct stat st;

	return fstat(STDOUT_FILENO, &st) == 0 && !S_ISFIFO(st.st_mode) && !S_ISSOCK(st.st_mode) &&
	    !isatty(STDOUT_FILENO);
}

void
progress_start(bool wanted)
{
	progress.wanted = wanted && tool_has_terminal();
	progress.started = rmq_now();
	tool_make_room = progress_clear;
}

int64_t
progress_time(void)
{
	if (!progress.wanted)
		return -1;
	return progress.told == 0 ? progress.started + PATIENCE : progress.told + PAUSE;
}

static void
measure(uint64_t done, int64_t now)
{
	int64_t since = progress.told == 0 ? progress.started : progress.told;
	double rate = (double)(done - progress.done) * 1000 / (double)(now - since);

	progress.rate = progress.told == 0 ? rate : 0.9 * progress.rate + 0.1 * rate;
	progress.done = done;
	progress.told = now;
}

/* The last column stays free: there some terminals go on to the next line. */
static size_t
width(void)
{
	struct winsize w;

	return (ioctl(STDERR_FILENO, TIOCGWINSZ, &w) == 0 && w.ws_col > 0 ? w.ws_col : USUAL_WIDTH) - 1;
}

/* One more part, if there is room for all of it. */
static void __attribute__((format(printf, 2, 3)))
add(struct line *l, const char *fmt, ...)
{
	size_t len = strlen(l->text);
	char part[128];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(part, sizeof part, fmt, ap);
	va_end(ap);
	if (len + 2 + strlen(part) <= l->room)
		snprintf(l->text + len, sizeof l->text - len, "%s%s", len > 0 ? ", " : "", part);
}

/* "3 d 11 h left", "2 h 05 min left", "12 s left" */
static void
add_time(struct line *l, double secs)
{
	static const struct unit { int secs; const char *name; } units[] = {
		{ 24 * 60 * 60, "d" }, { 60 * 60, "h" }, { 60, "min" }, { 1, "s" } };
	const struct unit *u = units;
	int64_t t = secs < INT32_MAX ? (int64_t)secs : INT32_MAX;

	while (u->secs > 1 && t < u->secs)
		u++;
	if (u->secs == 1)
		add(l, "%d s left", (int)t);
	else
		add(l, "%d %s %02d %s left", (int)(t / u->secs), u->name, (int)(t % u->secs / u[1].secs), u[1].name);
}

/* By bytes, where nobody knows how many messages there will be. */
static void
add_share(struct line *l, const struct progress_state *s)
{
	double elapsed = (double)(progress.told - progress.started) / 1000;

	if (s->size == 0 || s->at == 0 || s->at > s->size)
		return;
	add(l, "%.0f %%", 100.0 * (double)s->at / (double)s->size);
	if (!s->no_estimate)
		add_time(l, elapsed * (double)(s->size - s->at) / (double)s->at);
}

/* A job in the background leaves the terminal to others. */
static bool
in_background(void)
{
	pid_t group = tcgetpgrp(STDERR_FILENO);

	return group != -1 && group != getpgrp();
}

static void
show(const struct progress_state *s)
{
	struct line l = { .room = width() };

	if (l.room >= sizeof l.text)
		l.room = sizeof l.text - 1;
	add(&l, "%ju %s", (uintmax_t)s->counts[0].n, s->counts[0].what);
	add_share(&l, s);
	add(&l, "%.*f/s", progress.rate < 10, progress.rate);
	for (int i = 1; i < 3 && s->counts[i].what != NULL; i++)
		add(&l, "%ju %s", (uintmax_t)s->counts[i].n, s->counts[i].what);
	fprintf(stderr, "\r%-*s\r", (int)l.room, l.text);
	progress.shown = true;
}

/* What is done within a second is not worth a word, and to wait for the first message is no work. */
void
progress_tell(const struct progress_state *s)
{
	int64_t now = rmq_now();

	if (!progress.wanted || now < progress_time())
		return;
	if (s->counts[0].n + s->counts[1].n + s->counts[2].n == 0) {
		progress.started = now;
		return;
	}
	measure(s->counts[0].n, now);
	if (!in_background())
		show(s);
}

void
progress_say(const char *text)
{
	if (!progress.wanted || rmq_now() < progress_time() || in_background())
		return;
	fprintf(stderr, "\r%-*.*s\r", (int)width(), (int)width(), text);
	progress.shown = true;
	progress.told = rmq_now();
}

void
progress_clear(void)
{
	if (progress.shown)
		fprintf(stderr, "\r%*s\r", (int)width(), "");
	progress.shown = false;
}
