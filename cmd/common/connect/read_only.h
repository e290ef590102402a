/* SPDX-License-Identifier: MIT */
/*
 * read_only - decides whether --read-only refuses a command
 *
 * Every command is refused unless it has said that it only looks, so a new one is safe without knowing of the option.
 */
#ifndef CONNECT_READ_ONLY_H
#define CONNECT_READ_ONLY_H

extern int read_only_option;	/* 0 or 1; written only by the entry in opt_connect */

void	read_only_allow(bool only_looks);	/* call it before connect_config() */
/*
 * Exits with 77 if the options that have been read so far refuse the command.  From then on, an allowed command only
 * finds the queues and exchanges that it would otherwise create.  connect_config() calls it.
 */
void	read_only_enforce(void);
[[noreturn]] void read_only_refuse(const char *reason);	/* for what only the broker can reveal */

#endif
