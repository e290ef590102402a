/* SPDX-License-Identifier: MIT */
/* See shred.h. */

#include <sys/param.h>

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <rmq.h>

#include "follow/shred.h"

enum {
	BYTE_VALUES = UCHAR_MAX + 1,
	BLOCK_SIZE = 4096,	/* shred fills the last block, unless it is given --exact */
	SETTLE_SECONDS = 2
};

static bool
is_control(unsigned char byte)
{
	return byte < ' ' && strchr("\t\n\r\033", byte) == NULL;
}

static bool
ends_with_delimiter(const struct sample *sample)
{
	return sample->bytes[sample->len - 1] == '\n' || sample->bytes[sample->len - 1] == '\0';
}

/* Not text, and with nearly as many different bytes as chance gives: 251 in a full sample, where text has about 60. */
static bool
looks_random(const struct sample *sample)
{
	bool seen[BYTE_VALUES] = { false }, has_control = false;
	double expected = 0;
	int different = 0;

	for (size_t i = 0; i < sample->len; i++) {
		unsigned char byte = sample->bytes[i];

		has_control = has_control || is_control(byte);
		different += !seen[byte];
		seen[byte] = true;
		expected += 1 - expected / (double)BYTE_VALUES;
	}
	return has_control && different >= expected * 7 / 8 &&
	    !rmq_utf8((struct rmq_bytes){ sample->len, sample->bytes });
}

static bool
is_live_inode(const struct candidate *c, const struct segments *segments)
{
	const struct segment *newest = segment_newest(segments);

	return newest != NULL && newest->live && logfile_same_inode(&newest->seen, &c->file.info) &&
	    c->file.info.size >= newest->seen.size;
}

/* True too before anything is known of the log. */
static bool
may_have_random_records(const struct segments *segments)
{
	const struct segment *s;

	TAILQ_FOREACH(s, segments, link)
		if (looks_random(&s->fingerprint.tail))
			return true;
	return TAILQ_EMPTY(segments);
}

/* A short line can hide in a sample, so a final delimiter is doubt, except in the full block of an old file. */
static bool
is_all_random(struct candidate *c, bool live)
{
	uint64_t size = c->file.info.size;
	bool may_end_with_line = live || size % BLOCK_SIZE != 0;
	struct sample block = { .len = (size_t)MIN(size, SAMPLE_SIZE) };

	for (uint64_t end = size; end > 0; end = block.offset) {
		block.offset = end - MIN(end, block.len);
		if (logfile_read(&c->file, block.bytes, block.len, block.offset) != (ssize_t)block.len ||
		    !looks_random(&block) || (may_end_with_line && end == size && ends_with_delimiter(&block)))
			return false;
	}
	return true;
}

void
shred_exclude(struct scan *scan, const struct segments *segments)
{
	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		if (!c->is_new || c->file.compressed || !looks_random(&c->fingerprint.head) ||
		    may_have_random_records(segments) || !is_all_random(c, c == scan->live))
			continue;
		if (is_live_inode(c, segments)) {
			c->shredded = true;
			c->sent = c->file.info.size;
		} else if (c != scan->live) {
			c->shredded = true;
			c->is_new = false;
			logfile_close(&c->file);
		}
	}
}

/* A pass takes time, and GNU shred overwrites a small file at its exact size before it fills the block. */
bool
shred_in_progress(const struct scan *scan, const struct segments *segments, int64_t deferred_at)
{
	if (deferred_at != 0 && (rmq_now() - deferred_at) / 1000 >= SETTLE_SECONDS)
		return false;
	for (const struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		const struct sample *head = &c->fingerprint.head;

		if (c->is_new && head->len > 0 && (c != scan->live || is_live_inode(c, segments)) &&
		    llabs(time(NULL) - c->file.info.mtime_ns / NS_PER_SECOND) < SETTLE_SECONDS &&
		    ((head->len < SAMPLE_SIZE && !ends_with_delimiter(head)) || (!c->shredded && looks_random(head))))
			return true;
	}
	return false;
}
