/* SPDX-License-Identifier: MIT */
/* For LD_PRELOAD: every clock is ahead by as many minutes as the file "minutes" has bytes. */
#include <sys/stat.h>
#include <sys/syscall.h>

#include <time.h>
#include <unistd.h>

int
clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	struct stat st;
	int result = (int)syscall(SYS_clock_gettime, clock_id, tp);

	if (result == 0 && stat("minutes", &st) == 0)
		tp->tv_sec += 60 * st.st_size;
	return result;
}
