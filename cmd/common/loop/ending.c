/* SPDX-License-Identifier: MIT */
/* See ending.h. */
#include <signal.h>

#include "loop/ending.h"
#include "tool/tool.h"

bool
ending_denies_doubt(int status)
{
	return status == EX_FEWER || status == EX_UNAVAILABLE;
}

struct ending
ending_decide(int error, bool doubt, int sig)
{
	if (error != EX_OK)
		return (struct ending){ ENDING_BY_ERROR, doubt && ending_denies_doubt(error) ? EX_TEMPFAIL : error };
	if (doubt)
		return (struct ending){ ENDING_IN_DOUBT, EX_TEMPFAIL };
	return (struct ending){ sig == SIGINT ? ENDING_BY_SIGINT : ENDING_BY_RESULT, EX_OK };
}
