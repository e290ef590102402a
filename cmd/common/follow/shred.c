/* SPDX-License-Identifier: MIT */
/* See shred.h. */

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <rmq.h>

#include "follow/shred.h"

enum {
	BYTE_VALUES = UCHAR_MAX + 1,
	BLOCK_SIZE = 4096,	/* shred(1) pads a file to a multiple of this, unless it is given --exact */
	MIN_DIFFERENT = 220,	/* distinct byte values in a random-looking KiB; 251 are expected, text has fewer */
	SETTLE_SECONDS = 2
};

/* A run of characters counts as real text if a random file of that size has one with less than this probability. */
static const double max_chance = 1.0 / 1024;

/* The run of printable characters that ends at the last byte examined. */
struct shred_text {
	double		 chance;	/* the probability that random bytes form such a run */
	int		 incomplete;	/* bytes that are missing from the last UTF-8 character */
};

static bool
ends_with_delimiter(const struct sample *sample)
{
	return sample->bytes[sample->len - 1] == '\n' || sample->bytes[sample->len - 1] == '\0';
}

static bool
looks_random(const struct sample *sample)
{
	bool seen[BYTE_VALUES] = { false };
	int different = 0;

	for (size_t i = 0; i < sample->len; i++) {
		different += !seen[sample->bytes[i]];
		seen[sample->bytes[i]] = true;
	}
	return different >= MIN_DIFFERENT;
}

/* Adds a byte to the run of text.  Returns the probability of such a run in random bytes, counting its newlines. */
static double
text_extend(struct shred_text *t, unsigned char byte)
{
	const double newline = 1.0 / (UCHAR_MAX + 1), character = 0.42;
	double chance = t->chance;

	if (byte == '\n') {
		*t = (struct shred_text){ .chance = newline };
		return chance * newline;
	}
	if (t->incomplete > 0 && (byte & 0xc0) == 0x80)
		return --t->incomplete == 0 ? t->chance *= character : chance;
	if (t->incomplete > 0)
		t->chance = 1;
	t->incomplete = byte > 0xf4 ? 0 : (byte >= 0xc2) + (byte >= 0xe0) + (byte >= 0xf0);
	if (t->incomplete == 0)
		t->chance = (byte >= ' ' && byte <= '~') || byte == '\t' || byte == '\r' ? t->chance * character : 1;
	return t->chance;
}

/* Whether this is the active log file.  If the names of a glob's matches do not show it, the last active one counts. */
static bool
is_live(const struct dirscan *scan, const struct candidate *c, const struct generations *generations)
{
	const struct generation *newest = generation_newest(generations);

	return c == scan->live || (scan->live == NULL && scan->listing->is_glob && newest != NULL && newest->live &&
	    logfile_same_inode(&newest->seen, &c->file.info));
}

/* Whether the log's own records look like random bytes.  Also true while nothing is known about the log. */
static bool
may_have_random_records(const struct generations *generations)
{
	const struct generation *g;

	TAILQ_FOREACH(g, generations, link)
		if (looks_random(&g->fingerprint.tail))
			return true;
	return TAILQ_EMPTY(generations);
}

/* Whether the file is whole blocks of random bytes, with no longer run of text than chance would produce. */
static bool
is_shredded(struct candidate *c)
{
	uint64_t size = c->file.info.size;
	struct sample block = { .len = SAMPLE_SIZE };
	struct shred_text text = { .chance = 1 };

	if (size % BLOCK_SIZE != 0)
		return false;
	for (; block.offset < size; block.offset += block.len) {
		if (logfile_read(&c->file, block.bytes, block.len, block.offset) != (ssize_t)block.len ||
		    !looks_random(&block))
			return false;
		for (size_t i = 0; i < block.len; i++)
			if (text_extend(&text, block.bytes[i]) * (double)size < max_chance)
				return false;
	}
	return true;
}

void
shred_exclude(struct dirscan *scan, const struct generations *generations)
{
	for (struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++)
		if (c->is_new && !c->file.compressed && !is_live(scan, c, generations) &&
		    looks_random(&c->fingerprint.head) && !may_have_random_records(generations) && is_shredded(c)) {
			c->shredded = true;
			c->is_new = false;
			logfile_close(&c->file);
		}
}

/* A short file without a final delimiter is suspect too: GNU shred first overwrites a small file at its exact size. */
bool
shred_in_progress(const struct dirscan *scan, int64_t deferred_at)
{
	if (deferred_at != 0 && (rmq_now() - deferred_at) / 1000 >= SETTLE_SECONDS)
		return false;
	for (const struct candidate *c = scan->candidates; c < scan->candidates + scan->count; c++) {
		const struct sample *head = &c->fingerprint.head;

		if (c->is_new && head->len > 0 && c != scan->live &&
		    llabs(time(NULL) - c->file.info.mtime_ns / NS_PER_SECOND) < SETTLE_SECONDS &&
		    ((head->len < SAMPLE_SIZE && !ends_with_delimiter(head)) || looks_random(head)))
			return true;
	}
	return false;
}
