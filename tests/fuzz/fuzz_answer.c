/* SPDX-License-Identifier: MIT */
/* An answer line of a resident handler. */
#include "fuzz.h"
#include "worker/runner/protocol.h"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *line = fuzz_copy(data, size, 0);
	struct protocol_answer answer;

	for (int is_reply = 0; is_reply <= 1; is_reply++) {
		if (protocol_parse((struct rmq_bytes){ size, line }, is_reply, &answer) != NULL)
			continue;
		FUZZ_CHECK(answer.status >= 0 && answer.status <= 255 && answer.after_ms >= 0);
		FUZZ_CHECK(answer.text.len < size);
		rmq_buffer_free(&answer.text);
	}
	free(line);
	return 0;
}
