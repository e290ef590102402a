/* SPDX-License-Identifier: MIT */
/* See resume.h. */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "input/resume.h"
#include "tool/tool.h"

bool
input_seek(struct input *in, struct input_position position, uint64_t records)
{
	if (lseek(in->fd, (off_t)position.offset, SEEK_SET) == -1)
		return false;
	input_restart(in, position);
	in->records = records;
	return true;
}

static bool
is_preceded_by(const struct input *in, struct rmq_bytes bytes)
{
	char before[2];
	ssize_t n;

	if (in->end < bytes.len)
		return false;
	if ((n = pread(in->fd, before, bytes.len, (off_t)(in->end - bytes.len))) == -1)
		tool_fail(EX_IOERR, "cannot read '%s': %s", in->name, strerror(errno));
	return (size_t)n == bytes.len && memcmp(before, bytes.data, bytes.len) == 0;
}

static bool
skip_prefix(struct input *in, struct rmq_bytes prefix)
{
	struct rmq_bytes buffered = input_buffered(in);

	if (buffered.len < prefix.len || memcmp(buffered.data, prefix.data, prefix.len) != 0)
		return false;
	input_take(in, buffered.len - prefix.len);
	return true;
}

bool
input_skip_late_delimiter(struct input *in)
{
	if (in->records == 0 || input_uses_splitter(in) || is_preceded_by(in, input_delimiter(in)))
		return true;
	/* If this read finds the end, the run reads no more, so a later delimiter is left to the next run. */
	input_read(in);
	if (input_buffered(in).len == 0 || skip_prefix(in, input_delimiter(in)))
		return true;
	if (in->crlf)
		return is_preceded_by(in, rmq_bytes("\r")) && skip_prefix(in, rmq_bytes("\n"));
	/* The CR of a line's ending would otherwise become a message of its own. */
	return in->delimiter == '\n' && skip_prefix(in, rmq_bytes("\r\n"));
}
