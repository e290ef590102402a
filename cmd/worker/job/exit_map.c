/* SPDX-License-Identifier: MIT */
/*
 * The map from exit statuses to actions.
 */
#include <stdlib.h>
#include <string.h>

#include "worker/job/exit_map.h"

static unsigned char	 map[256] = { [0] = ACTION_ACK, [65] = ACTION_DEAD, [75] = ACTION_LATER,
	[100] = ACTION_DEAD };
static enum exit_action	 on_signal = ACTION_RETRY;

static const char *const words[] = {
	[ACTION_RETRY] = "retry", [ACTION_DEAD] = "dead", [ACTION_LATER] = "later", [ACTION_ACK] = "ack",
	[ACTION_REJECT] = "reject", [ACTION_REJECT_REQUEUE] = "reject-requeue",
	[ACTION_NACK] = "nack", [ACTION_NACK_REQUEUE] = "nack-requeue", [ACTION_STOP] = "stop", NULL
};

static void
set_strict(void)
{
	static const enum exit_action first[] = {
		[0] = ACTION_ACK, [1] = ACTION_STOP, [2] = ACTION_STOP,
		[3] = ACTION_REJECT, [4] = ACTION_REJECT_REQUEUE, [5] = ACTION_NACK, [6] = ACTION_NACK_REQUEUE,
	};

	memset(map, ACTION_STOP, sizeof map);
	for (size_t i = 0; i < sizeof first / sizeof *first; i++)
		map[i] = (unsigned char)first[i];
	on_signal = ACTION_STOP;
}

/* STATUS=ACTION */
static const char *
set_pair(char *word)
{
	char *number = strsep(&word, "=");
	int action = 0;
	const struct opt it = { .to = &action, .choices = words };
	const char *wrong;
	int64_t status;

	if (word == NULL)
		return "needs STATUS=ACTION";
	status = strtonum(number, 0, 255, &wrong);
	if (wrong != NULL)
		return "STATUS must be 0 to 255";
	if ((wrong = opt_choice(&it, word)) == NULL)
		map[status] = (unsigned char)action;
	return wrong;
}

const char *
exit_map_set(const struct opt *o, char *arg)
{
	char *copy = strdup(arg), *rest = copy, *word;
	const char *wrong = copy == NULL ? opt_no_memory : NULL;

	(void)o;
	while (wrong == NULL && (word = strsep(&rest, ",")) != NULL) {
		if (strcmp(word, "strict") == 0)
			set_strict();
		else
			wrong = set_pair(word);
	}
	free(copy);
	return wrong;
}

enum exit_action
exit_map_action(struct result result)
{
	if (result.reason != REASON_NONE)
		return ACTION_RETRY;
	return result_has_status(result) ? (enum exit_action)map[result.code] : on_signal;
}

bool
exit_map_requeues(void)
{
	return memchr(map, ACTION_REJECT_REQUEUE, sizeof map) != NULL ||
	    memchr(map, ACTION_NACK_REQUEUE, sizeof map) != NULL;
}

bool
exit_map_retries(void)
{
	for (int status = 1; status <= UINT8_MAX; status++)
		if (exit_map_action((struct result){ .kind = RESULT_EXITED, .code = status }) <= ACTION_LATER)
			return true;
	return false;
}
