/* SPDX-License-Identifier: MIT */
/* For LD_PRELOAD: time() says 1970, as on a device that has just started and has no battery for its clock. */
#include <time.h>

time_t
time(time_t *timer)
{
	const time_t uptime = 60;

	if (timer != NULL)
		*timer = uptime;
	return uptime;
}
