/* SPDX-License-Identifier: MIT */
/* See uuid.h. */
#include <string.h>

#include "message/uuid.h"

struct rmq_bytes
uuid_format(const unsigned char bits[UUID_BYTES], enum uuid_version version, char text[UUID_TEXT])
{
	static const char digits[] = "0123456789abcdef";
	unsigned char bytes[UUID_BYTES];
	size_t n = 0;

	memcpy(bytes, bits, sizeof bytes);
	bytes[6] = (unsigned char)((bytes[6] & 0x0f) | version << 4);
	bytes[8] = (bytes[8] & 0x3f) | 0x80;
	for (size_t i = 0; i < sizeof bytes; i++) {
		if (i == 4 || i == 6 || i == 8 || i == 10)
			text[n++] = '-';
		text[n++] = digits[bytes[i] >> 4];
		text[n++] = digits[bytes[i] & 15];
	}
	return (struct rmq_bytes){ n, text };
}
