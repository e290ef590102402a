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
	MIN_SAMPLE = 128,	/* fewer random bytes can pass for text */
	SETTLE_SECONDS = 2
};

static bool
is_control(unsigned char byte)
{
	return byte < ' ' && strchr("\t\n\r\033", byte) == NULL;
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

/* Skipped bytes prove nothing, so history does not count, and a shredded segment only by what was read later. */
static bool
may_have_random_records(const struct scan *scan, const struct segments *segments)
{
	const struct candidate *live = scan->live;
	const struct segment *s;

	if (live != NULL && live->is_new && !is_live_inode(live, segments) && looks_random(&live->fingerprint.head))
		return true;
	TAILQ_FOREACH(s, segments, link) {
		const struct fingerprint *fp = &s->fingerprint;
		bool skipped = fp->tail.len == 0 && s->confirmed.offset > fp->head.offset;

		if (!skipped && looks_random(s->shredded ? &fp->tail : &fp->head))
			return true;
	}
	return TAILQ_EMPTY(segments);
}

/*
 * Returns the offset of the text that follows the random bytes, but at least old_size.  That text may also be what
 * shred has not reached yet, so a sample of it joins the fingerprint, and overwriting it causes another scan.
 */
static uint64_t
skip_random_bytes(struct candidate *c, uint64_t old_size)
{
	uint64_t end = c->file.info.size;
	struct sample block;

	while (end > 0 && end >= old_size) {
		block.offset = (end - 1) / SAMPLE_SIZE * SAMPLE_SIZE;
		if (end >= old_size + MIN_SAMPLE)	/* shred --exact does not fill the last block */
			block.offset = MAX(block.offset, old_size);
		block.len = (size_t)(end - block.offset);
		if (logfile_read(&c->file, block.bytes, block.len, block.offset) != (ssize_t)block.len ||
		    looks_random(&block))
			break;
		c->fingerprint.tail = block;
		end = block.offset;
	}
	return MAX(end, old_size);
}

void
shred_exclude(struct scan *scan, const struct segments *segments)
{
	bool checked = false;

	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		if (!c->is_new || c->file.compressed || !looks_random(&c->fingerprint.head))
			continue;
		if (!checked && may_have_random_records(scan, segments))
			return;
		checked = true;
		if (is_live_inode(c, segments)) {
			c->shredded = true;
			c->sent = skip_random_bytes(c, segment_newest(segments)->seen.size);
		} else if (c != scan->live) {
			c->shredded = true;
			c->is_new = false;
			logfile_close(&c->file);
		}
	}
}

static bool
replaces_segment(const struct candidate *c, const struct segments *segments)
{
	const struct segment *s;

	TAILQ_FOREACH(s, segments, link)
		if (logfile_same_inode(&s->seen, &c->file.info) && s->seen.size == c->file.info.size)
			return true;
	return false;
}

/* GNU shred overwrites a small file at its exact size first, and then its whole block. */
bool
shred_in_progress(const struct scan *scan, const struct segments *segments, int64_t deferred_at)
{
	if (deferred_at != 0 && (rmq_now() - deferred_at) / 1000 >= SETTLE_SECONDS)
		return false;
	for (const struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		const struct sample *head = &c->fingerprint.head;

		if (c->is_new && head->len > 0 && head->len < SAMPLE_SIZE && head->bytes[head->len - 1] != '\n' &&
		    llabs(time(NULL) - c->file.info.mtime_ns / NS_PER_SECOND) < SETTLE_SECONDS &&
		    replaces_segment(c, segments))
			return true;
	}
	return false;
}
