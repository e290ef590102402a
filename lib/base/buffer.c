/* SPDX-License-Identifier: MIT */
/*
 * Growing buffers, byte strings and the clock.
 */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <rmq.h>

bool
rmq_buffer_reserve(struct rmq_buffer *b, size_t more)
{
	size_t size = b->size == 0 ? 256 : b->size;
	char *data;

	if (more <= b->size - b->len)
		return true;
	if (more > SIZE_MAX / 2 - b->len)
		return false;
	while (size < b->len + more)
		size *= 2;
	if ((data = realloc(b->data, size)) == NULL)
		return false;
	b->data = data;
	b->size = size;
	return true;
}

bool
rmq_buffer_add(struct rmq_buffer *b, const void *data, size_t len)
{
	if (!rmq_buffer_reserve(b, len))
		return false;
	if (len > 0)
		memcpy(b->data + b->len, data, len);
	b->len += len;
	return true;
}

void
rmq_buffer_drop(struct rmq_buffer *b, size_t len)
{
	b->len -= len;
	if (len > 0 && b->len > 0)
		memmove(b->data, b->data + len, b->len);
}

void
rmq_buffer_free(struct rmq_buffer *b)
{
	free(b->data);
	*b = (struct rmq_buffer){ 0 };
}

struct rmq_bytes
rmq_bytes(const char *s)
{
	return (struct rmq_bytes){ s == NULL ? 0 : strlen(s), s };
}

bool
rmq_bytes_equal(struct rmq_bytes a, struct rmq_bytes b)
{
	return a.len == b.len && (a.len == 0 || memcmp(a.data, b.data, a.len) == 0);
}

bool
rmq_bytes_contain(struct rmq_bytes bytes, const char *s)
{
	return bytes.data != NULL && memmem(bytes.data, bytes.len, s, strlen(s)) != NULL;
}

int64_t
rmq_now(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

/* Multiply and xorshift, eight bytes at a time. */
uint64_t
rmq_hash(uint64_t seed, struct rmq_bytes bytes)
{
	const uint64_t golden_ratio = UINT64_C(0x9e3779b97f4a7c15);
	const unsigned char *p = bytes.data;
	uint64_t hash = (seed ^ bytes.len) * golden_ratio, word = 0;

	if (bytes.len < sizeof word) {
		for (size_t at = 0; at < bytes.len; at++)
			word = word << 8 | p[at];
	} else {
		for (const unsigned char *last = p + bytes.len - sizeof word; p < last; p += sizeof word) {
			memcpy(&word, p, sizeof word);
			hash = (hash ^ word) * golden_ratio;
			hash ^= hash >> 32;
		}
		memcpy(&word, (const char *)bytes.data + bytes.len - sizeof word, sizeof word);
	}
	hash = (hash ^ word) * golden_ratio;
	return hash ^ hash >> 32;
}

/* The finalizer of MurmurHash3. */
uint64_t
rmq_hash_mix(uint64_t hash)
{
	hash = (hash ^ hash >> 33) * UINT64_C(0xff51afd7ed558ccd);
	hash = (hash ^ hash >> 33) * UINT64_C(0xc4ceb9fe1a85ec53);
	return hash ^ hash >> 33;
}
