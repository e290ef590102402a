/* SPDX-License-Identifier: MIT */
/* answer: the smallest resident handler.  It answers each request with success, in a write of its own. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int
main(void)
{
	char *line = NULL, answer[32];
	size_t size = 0;

	while (getline(&line, &size, stdin) > 0) {
		snprintf(answer, sizeof answer, "%.*s 0\n", (int)strcspn(line, " "), line);
		if (write(3, answer, strlen(answer)) == -1)
			break;
	}
	free(line);
	return !feof(stdin);
}
