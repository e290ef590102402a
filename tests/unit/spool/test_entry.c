/* SPDX-License-Identifier: MIT */
/* The text of a message that waits on the disk: what is not whole is never taken for whole. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "spool/store/entry.h"

static struct rmq_buffer text;

static int
set_up(void **state)
{
	const struct rmq_properties properties = { .message_id = rmq_bytes("m1") };
	const struct place place = { .exchange = { .name = "logs", .type = "fanout", .declare = RMQ_MAKE_OR_FIND } };
	const struct rmq_message message = {
		.exchange = rmq_bytes("logs"), .routing_key = rmq_bytes(""), .properties = &properties,
		.body = { 7, "END \n\0\xff" },
	};

	(void)state;
	return entry_write(&message, &place, &text) ? 0 : -1;
}

static int
clean_up(void **state)
{
	(void)state;
	rmq_buffer_free(&text);
	return 0;
}

static bool
is_whole(size_t len)
{
	struct rmq_error why;
	struct entry e;
	bool ok = entry_read(&e, (struct rmq_bytes){ len, text.data }, &why);

	assert_int_equal(ok, why.text[0] == '\0');
	return ok;
}

static void
test_every_message_comes_back(void **state)
{
	struct rmq_envelope *envelope = rmq_envelope_new();
	struct rmq_error why;
	struct entry e;

	(void)state;
	assert_int_equal(strlen(text.data) + 1, text.len);
	assert_true(entry_read(&e, (struct rmq_bytes){ text.len - 1, text.data }, &why));
	assert_true(rmq_envelope_parse(envelope, e.envelope.data, e.envelope.len, &why));
	assert_int_equal(envelope->body.len, 7);
	assert_memory_equal(envelope->body.data, "END \n\0\xff", 7);
	assert_memory_equal(envelope->properties.message_id.data, "m1", 2);
	rmq_envelope_free(envelope);
}

static void
test_a_file_that_was_cut(void **state)
{
	(void)state;
	for (size_t len = 0; len < text.len - 1; len++)
		assert_false(is_whole(len));
	assert_true(is_whole(text.len - 1));
}

static void
test_a_file_that_was_changed(void **state)
{
	(void)state;
	for (size_t i = 0; i < text.len - 1; i++)
		for (int bit = 1; bit < 256; bit <<= 1) {
			text.data[i] = (char)(text.data[i] ^ bit);
			assert_false(is_whole(text.len - 1));
			text.data[i] = (char)(text.data[i] ^ bit);
		}
}

static void
test_a_trailing_blank_line(void **state)
{
	struct rmq_error why;
	struct entry e;

	(void)state;
	text.data[text.len - 1] = '\n';
	assert_false(entry_read(&e, (struct rmq_bytes){ text.len, text.data }, &why));
	assert_string_equal(why.text, "the file was changed: it has CRLF line ends, or text after its checksum");
	text.data[text.len - 1] = '\0';
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_message_comes_back),
		cmocka_unit_test(test_a_file_that_was_cut),
		cmocka_unit_test(test_a_file_that_was_changed),
		cmocka_unit_test(test_a_trailing_blank_line),
	};

	return cmocka_run_group_tests(tests, set_up, clean_up);
}
