/* SPDX-License-Identifier: MIT */
/* screen - redraws a block of lines in place on a terminal */
#ifndef SCREEN_H
#define SCREEN_H

/* Prints the text over the lines that the previous call printed, and cuts it to the terminal's size. */
void	screen_show(const char *text);
int	screen_width(void);

#endif
