/* SPDX-License-Identifier: MIT */
/* See screen.h.  https://invisible-island.net/xterm/ctlseqs/ctlseqs.html */
#include <sys/ioctl.h>

#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "tool/screen.h"
#include "tool/tool.h"

enum { USUAL_HEIGHT = 24, USUAL_WIDTH = 80 };

#define UP	"\033[%zuA"	/* move the cursor up by this many lines */
#define CLEAR	"\r\033[J"	/* erase from this line to the end of the screen */
#define CUT	"\033[?7l"	/* cut long lines at the right edge */
#define WRAP	"\033[?7h"	/* wrap long lines again */

static size_t shown;	/* lines of the last frame, which the next frame overwrites */

int
screen_width(void)
{
	struct winsize w;

	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &w) == 0 && w.ws_col > 0 ? w.ws_col : USUAL_WIDTH;
}

/* A warning moves the cursor, so the next frame starts below it. */
static void
keep_frame(void)
{
	shown = 0;
}

/* Returns the number of usable terminal rows; the last row is left for the cursor. */
static size_t
height(void)
{
	struct winsize w;

	return (ioctl(STDOUT_FILENO, TIOCGWINSZ, &w) == 0 && w.ws_row > 1 ? w.ws_row : USUAL_HEIGHT) - 1;
}

static size_t
count_lines(const char *text)
{
	size_t n = 0;

	while ((text = strchr(text, '\n')) != NULL) {
		text++;
		n++;
	}
	return n;
}

void
screen_show(const char *text)
{
	size_t n = count_lines(text), room = height(), len;

	tool_make_room = keep_frame;
	if (shown > 0)
		printf(UP, shown);
	fputs(CLEAR CUT, stdout);
	for (shown = 0; shown < n && shown + (n > room) < room; shown++) {
		len = strcspn(text, "\n") + 1;
		fwrite(text, 1, len, stdout);
		text += len;
	}
	if (shown < n) {
		printf("(%zu more lines)\n", n - shown);
		shown++;
	}
	fputs(WRAP, stdout);
}
