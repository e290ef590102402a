/* SPDX-License-Identifier: MIT */
/* uuid - the text of a UUID: https://www.rfc-editor.org/rfc/rfc9562 */
#ifndef MESSAGE_UUID_H
#define MESSAGE_UUID_H

#include <rmq.h>

enum { UUID_BYTES = 16, UUID_TEXT = 36 };
enum uuid_version { UUID_RANDOM = 4, UUID_CUSTOM = 8 };

/* Replaces six of the bits with the version and the variant.  Returns `text', which gets no final NUL. */
struct rmq_bytes uuid_format(const unsigned char bits[UUID_BYTES], enum uuid_version version, char text[UUID_TEXT]);

#endif
