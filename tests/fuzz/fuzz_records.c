/* SPDX-License-Identifier: MIT */
/*
 * Input cut into records.  The first byte chooses the format, the second the size of a read.  Records are the input's
 * own bytes, in order, and nothing but separators lies between them.
 */

#include "fuzz.h"
#include "input/input.h"

static void
check_separators(const uint8_t *text, uint64_t from, uint64_t to)
{
	FUZZ_CHECK(from <= to);
	for (; from < to; from++)
		FUZZ_CHECK(text[from] != '\0' && strchr(" \t\r\n,[];\xef\xbb\xbf", text[from]) != NULL);
}

/* Returns the offset of its end. */
static uint64_t
check_piece(const uint8_t *text, uint64_t previous_end, uint64_t start, struct rmq_bytes piece)
{
	check_separators(text, previous_end, start);
	FUZZ_CHECK(memcmp(text + start, piece.data, piece.len) == 0);
	return start + piece.len;
}

static size_t
supply(struct input *in, const uint8_t *bytes, size_t len)
{
	FUZZ_CHECK(!in->at_end && input_reserve(in) != NULL && rmq_buffer_add(&in->buffer, bytes, len));
	in->at_end = len == 0;
	return len;
}

static void
read_all(struct input *in, const uint8_t *text, size_t size, size_t step)
{
	enum input_status status = INPUT_MORE;
	struct rmq_bytes piece;
	uint64_t checked = 0;
	size_t offset = 0;
	bool skipping = false;

	while (status != INPUT_END && status != INPUT_INVALID) {
		if (status == INPUT_MORE)
			offset += supply(in, text + offset, step < size - offset ? step : size - offset);
		status = skipping ? input_skip(in, &piece) : input_next(in, &piece);
		if (skipping || status == INPUT_RECORD)
			checked = check_piece(text, checked, skipping ? in->end - piece.len : in->start, piece);
		skipping = skipping ? status == INPUT_MORE : status == INPUT_TOO_LONG || status == INPUT_MALFORMED;
	}
	check_separators(text, checked, status == INPUT_END ? size : in->end);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct input in = { .fd = -1, .text = true };

	if (size < 2)
		return 0;
	in.json = data[0] & 1;
	in.crlf = !in.json && (data[0] & 2);
	in.delimiter = in.json && (data[0] & 2) ? ';' : '\n';
	in.max_message = data[0] & 4 ? 16 : size;
	read_all(&in, data + 2, size - 2, (size_t)data[1] + 1);
	input_close(&in);
	return 0;
}
