/* SPDX-License-Identifier: MIT */
/* queue - the options of each command, and what it does with its operands: the exit status */
#ifndef QUEUE_H
#define QUEUE_H

#include "tool/opt.h"

#define QUEUE_STREAM_UNCOUNTED "AMQP does not count a stream's consumers"

extern const struct opt queue_declare_options[], queue_delete_options[], queue_stat_options[], queue_wait_options[];
extern const struct opt queue_list_options[], queue_check_options[], queue_info_options[];

int	queue_declare(char **operands);
int	queue_bind(char **operands);
int	queue_unbind(char **operands);
int	queue_delete(char **operands);
int	queue_purge(char **operands);
int	queue_list(char **operands);
int	queue_stat(char **operands);
int	queue_info(char **operands);
int	queue_check(char **operands);
int	queue_wait(char **operands);
extern bool queue_wait_is_ping;	/* it runs as "rmq ping" */

[[noreturn]] void queue_check_failed(const char *reason);	/* for tool_on_failure */

#endif
