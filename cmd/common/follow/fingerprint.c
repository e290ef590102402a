/* SPDX-License-Identifier: MIT */
/* See fingerprint.h. */

#include <sys/param.h>

#include <string.h>
#include <unistd.h>

#include "follow/fingerprint.h"

static uint64_t
end_of_hole(const struct logfile *file)
{
	off_t offset = 0;

#ifdef SEEK_DATA
	if (!file->compressed)
		offset = lseek(file->fd, 0, SEEK_DATA);
#else
	(void)file;
#endif
	return offset > 0 ? (uint64_t)offset : 0;
}

static bool
find_first_byte(struct logfile *file, uint64_t *offset)
{
	char block[4096];
	ssize_t n;

	*offset = end_of_hole(file);
	while ((n = logfile_read(file, block, sizeof block, *offset)) > 0)
		for (ssize_t i = 0; i < n; i++, ++*offset)
			if (block[i] != '\0')
				return true;
	return n == 0;
}

bool
fingerprint_extend(struct fingerprint *fp, struct logfile *file)
{
	struct sample head = { .offset = fp->head.offset };
	ssize_t n;

	if (fp->head.len == SAMPLE_SIZE)
		return true;
	if (fp->head.len == 0 && !find_first_byte(file, &head.offset))
		return false;
	if ((n = logfile_read(file, head.bytes, SAMPLE_SIZE, head.offset)) == -1)
		return false;
	head.len = (size_t)n;
	/* The new sample must extend the old one, as the file may just have been truncated and rewritten. */
	if (head.len > fp->head.len && head.bytes[0] != '\0' && memcmp(head.bytes, fp->head.bytes, fp->head.len) == 0)
		fp->head = head;
	return true;
}

static uint64_t
sample_end(const struct sample *sample)
{
	return sample->offset + sample->len;
}

void
fingerprint_advance(struct fingerprint *fp, const char *bytes, size_t len, uint64_t offset)
{
	struct sample *tail = &fp->tail;
	size_t added, kept;

	if (offset + len <= sample_end(tail))
		return;
	added = (size_t)MIN(offset + len - MAX(offset, sample_end(tail)), SAMPLE_SIZE);
	kept = offset <= sample_end(tail) ? MIN(tail->len, SAMPLE_SIZE - added) : 0;
	memmove(tail->bytes, tail->bytes + tail->len - kept, kept);
	memcpy(tail->bytes + kept, bytes + len - added, added);
	tail->len = kept + added;
	tail->offset = offset + len - tail->len;
}

static bool
has_sample(struct logfile *file, const struct sample *sample)
{
	unsigned char bytes[SAMPLE_SIZE];

	return sample->len == 0 || (logfile_read(file, bytes, sample->len, sample->offset) == (ssize_t)sample->len &&
	    memcmp(bytes, sample->bytes, sample->len) == 0);
}

bool
fingerprint_matches(const struct fingerprint *fp, struct logfile *file)
{
	bool matches = has_sample(file, &fp->head) && has_sample(file, &fp->tail);

	if (!matches)
		logfile_end_stream(file);
	return matches;
}

bool
fingerprint_heads_agree(const struct fingerprint *a, const struct fingerprint *b)
{
	size_t len = MIN(a->head.len, b->head.len);

	return len > 0 && a->head.offset == b->head.offset && memcmp(a->head.bytes, b->head.bytes, len) == 0;
}

uint64_t
fingerprint_end(const struct fingerprint *fp)
{
	return MAX(sample_end(&fp->head), sample_end(&fp->tail));
}
