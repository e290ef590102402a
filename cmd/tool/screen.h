/* SPDX-License-Identifier: MIT */
/* screen - some lines of a terminal, written over and over */
#ifndef SCREEN_H
#define SCREEN_H

/* On standard output, in place of those that were shown before; as many as there is room for. */
void	screen_show(const char *text);
int	screen_width(void);

#endif
