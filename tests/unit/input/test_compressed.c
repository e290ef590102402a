/* SPDX-License-Identifier: MIT */
/* Signatures of compressed data, also when a pipe delivers them one byte at a time. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>
#include <unistd.h>

#include "input/input.h"
#include "tool/compression.h"

static const struct sample {
	const char *signature, *problem;
} samples[] = {
	{ "\x1f\x8b\x08", "it is compressed with gzip; unpack it with 'gzip -dc'" },
	{ "\xfd\x37\x7a\x58\x5a", "it is compressed with xz; unpack it with 'xz -dc'" },
	{ "\x28\xb5\x2f\xfd", "it is compressed with zstd; unpack it with 'zstd -dc'" },
	{ "\x50\x2a\x4d\x18", "it is compressed with zstd; unpack it with 'zstd -dc'" },
	{ "\x04\x22\x4d\x18", "it is compressed with lz4; unpack it with 'lz4 -dc'" },
	{ "\x02\x21\x4c\x18", "it is compressed with lz4; unpack it with 'lz4 -dc'" },
	{ "BZh1\x31\x41\x59\x26\x53\x59", "it is compressed with bzip2; unpack it with 'bzip2 -dc'" },
	{ "BZh9\x17\x72\x45\x38\x50\x90", "it is compressed with bzip2; unpack it with 'bzip2 -dc'" },
	{ "PK\x03\x04", "it is compressed with zip; unpack it with 'unzip -p ARCHIVE MEMBER'" },
	{ "\x1f\x9d", "it is compressed with compress(1); unpack it with 'gzip -dc'" },
	{ "LZIP\x01", "it is compressed with lzip; unpack it with 'lzip -dc'" },
	{ "\x89LZO", "it is compressed with lzop; unpack it with 'lzop -dc'" },
};

/* Returns the status after the last byte.  Each earlier byte must leave the input waiting for more. */
static enum input_status
trickle(struct input *in, const char *bytes, bool json)
{
	int fds[2];

	assert_int_equal(pipe(fds), 0);
	*in = (struct input){ .fd = fds[0], .delimiter = '\n', .text = true, .refuses_compressed = true, .json = json,
	    .max_message = 100 };
	for (; *bytes != '\0'; bytes++) {
		assert_int_equal(input_peek(in, NULL), INPUT_MORE);
		assert_int_equal(write(fds[1], bytes, 1), 1);
		input_read(in);
	}
	close(fds[1]);
	return input_peek(in, NULL);
}

static void
test_signature_is_refused_at_its_last_byte(void **state)
{
	struct input in;

	(void)state;
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		assert_true(strlen(samples[i].signature) <= COMPRESSION_SIGNATURE_MAX);
		for (int json = 0; json <= 1; json++) {
			assert_int_equal(trickle(&in, samples[i].signature, json), INPUT_INVALID);
			assert_string_equal(in.problem, samples[i].problem);
			input_close(&in);
		}
	}
}

static void
test_part_of_a_signature_is_a_line(void **state)
{
	struct input in;

	(void)state;
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		char line[COMPRESSION_SIGNATURE_MAX + 1];

		strlcpy(line, samples[i].signature, sizeof line);
		line[strlen(line) - 1] = '\n';
		assert_int_equal(trickle(&in, line, false), INPUT_RECORD);
		input_close(&in);
	}
}

static void
test_tar_is_recognised_once_its_magic_is_whole(void **state)
{
	static const char magics[][9] = { "ustar\0" "00", "ustar  \0" };
	char header[COMPRESSION_SIGNATURE_MAX] = "member";

	(void)state;
	for (size_t i = 0; i < sizeof magics / sizeof magics[0]; i++) {
		memcpy(header + 257, magics[i], 8);
		assert_string_equal(compression_problem(header, 265), "it is a tar archive; unpack it with 'tar -xO'");
		assert_null(compression_problem(header, 264));
		header[264] = 'x';
		assert_null(compression_problem(header, 265));
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_signature_is_refused_at_its_last_byte),
		cmocka_unit_test(test_part_of_a_signature_is_a_line),
		cmocka_unit_test(test_tar_is_recognised_once_its_magic_is_whole),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
