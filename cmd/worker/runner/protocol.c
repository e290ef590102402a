/* SPDX-License-Identifier: MIT */
/* See worker/runner/protocol.h. */
#include <string.h>

#include "tool/opt.h"
#include "tool/tool.h"
#include "worker/runner/protocol.h"

enum { MAX_DIGITS = 19, MAX_STATUS = 255 };

/* Returns the next U+2028 or U+2029 in UTF-8 text, or `end'. */
static const char *
find_separator(const char *s, const char *end)
{
	for (; (s = memchr(s, 0xe2, (size_t)(end - s))) != NULL; s++)
		if (end - s >= 3 && s[1] == '\x80' && (s[2] == '\xa8' || s[2] == '\xa9'))
			return s;
	return end;
}

/* Escapes U+2028 and U+2029.  JSON allows them in strings, but the readline of Node 24 ends a line at them. */
static bool
escape_separators(struct rmq_buffer *out, size_t start)
{
	const char *end = out->data + out->len, *s = find_separator(out->data + start, end);
	struct rmq_buffer rest = { 0 };
	bool ok = true;

	if (s == end)
		return true;
	out->len = (size_t)(s - out->data);
	for (const char *next; ok && s < end; s = next) {
		next = find_separator(s + 3, end);
		ok = rmq_buffer_add(&rest, s[2] == '\xa8' ? "\\u2028" : "\\u2029", 6) &&
		    rmq_buffer_add(&rest, s + 3, (size_t)(next - s - 3));
	}
	ok = ok && rmq_buffer_add(out, rest.data, rest.len);
	rmq_buffer_free(&rest);
	return ok;
}

bool
protocol_envelope(const struct environ_source *message, struct rmq_buffer *out)
{
	static const char member[] = ",\"attempt\":";
	const struct rmq_delivery original = environ_original(message);
	size_t start = out->len;

	if (!rmq_envelope_json(&original, message->queue, message->properties, out) || !escape_separators(out, start))
		return false;
	out->len--;	/* removes the closing brace, to append a member */
	return rmq_buffer_add(out, member, sizeof member - 1) &&
	    rmq_buffer_add_decimal(out, environ_attempt(message)) && rmq_buffer_add(out, "}", 1);
}

bool
protocol_request(uint64_t id, const struct environ_source *message, struct rmq_buffer *out)
{
	return rmq_buffer_add_decimal(out, id) && rmq_buffer_add(out, " ", 1) && protocol_envelope(message, out) &&
	    rmq_buffer_add(out, "\n", 1);
}

static void
skip(struct rmq_bytes *rest, size_t n)
{
	*rest = (struct rmq_bytes){ rest->len - n, (const char *)rest->data + n };
}

static bool
take_prefix(struct rmq_bytes *rest, const char *prefix)
{
	size_t len = strlen(prefix);

	if (rest->len < len || memcmp(rest->data, prefix, len) != 0)
		return false;
	skip(rest, len);
	return true;
}

static bool
take_number(struct rmq_bytes *rest, uint64_t *number)
{
	const char *s = rest->data;
	size_t n = 0;

	for (*number = 0; n < rest->len && n < MAX_DIGITS && s[n] >= '0' && s[n] <= '9'; n++)
		*number = *number * 10 + (uint64_t)(s[n] - '0');
	skip(rest, n);
	return n > 0 && (rest->len == 0 || take_prefix(rest, " "));
}

static bool
take_duration(struct rmq_bytes *rest, int64_t *ms)
{
	const char *s = rest->data, *blank = memchr(s, ' ', rest->len);
	size_t len = blank != NULL ? (size_t)(blank - s) : rest->len;
	char word[32] = "";

	if (len >= sizeof word)
		return false;
	memcpy(word, s, len);
	skip(rest, len + (blank != NULL));
	return strlen(word) == len && opt_seconds(&(struct opt){ .to = ms }, word) == NULL;
}

static bool
decode_text(struct rmq_bytes rest, struct rmq_buffer *text)
{
	tool_require_memory(rmq_buffer_add(text, rest.data, rest.len));
	if (!take_prefix(&rest, "base64:") || rmq_base64_decode(rest, (uint8_t *)text->data, &text->len))
		return true;
	rmq_buffer_free(text);
	return false;
}

const char *
protocol_parse(struct rmq_bytes line, bool is_reply, struct protocol_answer *answer)
{
	uint64_t status;

	*answer = (struct protocol_answer){ 0 };
	if (line.len > 0 && ((const char *)line.data)[line.len - 1] == '\r')
		line.len--;
	if (!take_number(&line, &answer->id) || !take_number(&line, &status))
		return "expected ID STATUS [TEXT]";
	if (status > MAX_STATUS)
		return "STATUS must be 0 to 255";
	answer->status = (int)status;
	if (status != 0 && !is_reply && take_prefix(&line, "after=") && !take_duration(&line, &answer->after_ms))
		return "after= needs a duration such as 30s";
	return line.len == 0 || decode_text(line, &answer->text) ? NULL : "TEXT is not valid base64";
}
