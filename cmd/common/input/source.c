/* SPDX-License-Identifier: MIT */
/* See source.h. */

#include <sys/stat.h>

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

#include "input/options.h"
#include "input/source.h"
#include "tool/compression.h"
#include "tool/encoding.h"
#include "tool/hint.h"
#include "tool/tool.h"

/* How long a line can be for a body of one byte, and for what goes with it: "\u0000" is six bytes. */
enum { ESCAPE_MOST = 6, ENVELOPE_MOST = 2 << 20 };
enum { UNMATCHED_LINES = 100 };

static int64_t unmatched;	/* lines before the first match of --multiline; -1 after a match or the warning */

#define FOLLOW_ADVICE "; --follow reads one log, and a quoted glob stands for its rotations, " \
    "so start a sender for each log"

static void
add(struct input *in, const char *text, size_t len)
{
	tool_require_memory(rmq_buffer_add(&in->buffer, text, len));
}

static bool
are_files(int argc, char *argv[])
{
	struct stat st;

	for (int i = 0; i < argc; i++)
		if (stat(argv[i], &st) == -1 || !S_ISREG(st.st_mode))
			return false;
	return true;
}

/* Words are an input that is already at its end. */
static void
take_words(struct input *in, const char *default_text, int argc, char *argv[])
{
	int i;

	*in = (struct input){ .fd = -1, .whole = true, .at_end = true };
	if (argc > 1 && are_files(argc, argv))
		HINT_ONCE("warning: the message consists of the names of %d files; -f FILE sends a file's content",
		    argc);
	if (argc == 0)
		add(in, default_text, strlen(default_text));
	for (i = 0; i < argc; i++) {
		if (i > 0)
			add(in, " ", 1);
		add(in, argv[i], strlen(argv[i]));
	}
}

static struct firstline *
compile_multiline(void)
{
	if (input_options.json || input_options.binary || input_options.crlf)
		tool_usage("--multiline cannot be combined with -J, -0 or -D");
	if (!input_options.lines)
		tool_usage("--multiline needs -l");
	return firstline_compile(input_options.multiline);
}

static bool
has_nul_after_key(void)
{
	return rmq_bytes_equal(input_options.key_delimiter, (struct rmq_bytes){ 1, "" });
}

/* With -0 and -D, records may be binary.  With -K '\0', a NUL at the start of a line follows an empty key. */
static bool
follows_text_lines(void)
{
	if (input_options.binary || input_options.crlf || has_nul_after_key())
		return false;
	return input_options.follow != INPUT_FOLLOW_NO;
}

/* A whole message, and the records of -0 and -D, may be compressed themselves. */
static bool
must_be_uncompressed(void)
{
	return input_options.json || (input_options.lines && !input_options.binary && !input_options.crlf);
}

/* A file such as /proc/kmsg is regular too, but has no size, and gives each byte only once. */
void
source_refuse_compressed(const struct input *in, int fd)
{
	char start[COMPRESSION_SIGNATURE_MAX];
	const char *problem;
	struct stat st;
	ssize_t n;

	if (!must_be_uncompressed() || fstat(fd, &st) == -1 || !S_ISREG(st.st_mode) || st.st_size == 0)
		return;
	n = pread(fd, start, sizeof start, lseek(fd, 0, SEEK_CUR));
	if (n > 0 && (problem = compression_problem(start, (size_t)n)) != NULL)
		tool_fail(EX_DATAERR, "cannot read %s: %s", in->name, problem);
}

static void
open_input(struct input *in)
{
	*in = (struct input){
		.fd = -1,
		.name = input_options.file,
		.whole = !input_options.lines,
		.delimiter = input_options.delimiter,
		.crlf = input_options.crlf && !input_options.json,
		.text = input_options.json || (input_options.lines && !input_options.binary),
		.json = input_options.json,
		.skips_nuls = follows_text_lines(),
	};
	if (input_options.follow != INPUT_FOLLOW_NO)
		return;
	if (!input_open(in, input_options.file))
		tool_fail(EX_NOINPUT, "cannot read '%s': %s", input_options.file, strerror(errno));
	/* A file is checked now, before a checkpoint can move its offset; a pipe, when its first bytes arrive. */
	source_refuse_compressed(in, in->fd);
	in->refuses_compressed = must_be_uncompressed();
}

void
source_open(struct input *in, const char *default_text, int argc, char *argv[])
{
	bool dash = argc == 1 && strcmp(argv[0], "-") == 0;

	if (input_options.body != NULL && (argc > 0 || !source_is_one_shot()))
		tool_usage("--body is the whole message, so it cannot be combined with %s",
		    argc > 0 ? "further words or -" : "-l, -0, -D, -J, -K or -f");
	if (dash && input_options.file != NULL)
		tool_usage("- and --file exclude each other");
	if (!dash && !input_options.lines && input_options.file == NULL)
		take_words(in, input_options.body != NULL ? input_options.body : default_text, argc, argv);
	else if (argc > 0 && !dash)
		tool_usage("a message given as operands cannot be combined with %s%s",
		    input_options.key_option != NULL ? input_options.key_option : "-l, -0, -D, -J or -f",
		    input_options.follow != INPUT_FOLLOW_NO ? FOLLOW_ADVICE : "");
	else
		open_input(in);
	if (input_options.multiline != NULL)
		in->firstline = compile_multiline();
	in->max_message = (size_t)input_options.max_message;
	if (input_options.json)
		in->max_message = ENVELOPE_MOST + ESCAPE_MOST * in->max_message;
}

bool
source_is_one_shot(void)
{
	return !input_options.lines && input_options.file == NULL;
}

const char *
source_line(const struct input *in, uint64_t line)
{
	static char place[1024];

	snprintf(place, sizeof place, "line %ju of %s", (uintmax_t)line, in->name);
	return place;
}

const char *
source_place(const struct input *in, uint64_t number)
{
	static char place[1024];
	uintmax_t line = in->delimiter == '\n' ? input_line(in, number) : 0;

	if (in->whole)
		return in->name != NULL ? in->name : "the message";
	if (line == 0)
		snprintf(place, sizeof place, "message %ju of %s", (uintmax_t)number, in->name);
	else if (in->json && line < number && in->splitter.in_array)
		snprintf(place, sizeof place, "message %ju in line %ju of %s", (uintmax_t)number, line, in->name);
	else
		return source_line(in, line);
	return place;
}

void
source_hint(const struct input *in, struct rmq_bytes first)
{
	bool hints = input_options.always_hint || isatty(STDERR_FILENO), is_all = in->end - in->start == first.len;

	if (in->crlf && is_all && memchr(first.data, '\n', first.len) != NULL)
		tool_warn("warning: %s has no CRLF, so all of it is one message; -l splits at LF", in->name);
	if (in->text && !in->json && input_options.key_option == NULL && hints &&
	    encoding_bom_length(first.data, first.len) > 0)
		tool_warn("hint: %s starts with a byte order mark, which -l keeps in the first message", in->name);
	if (!in->text || in->json || in->crlf || (in->firstline != NULL && memchr(first.data, '\n', first.len) != NULL))
		return;
	if (is_all && memchr(first.data, '\0', first.len) != NULL && !has_nul_after_key())
		tool_warn("warning: %s has no LF, so all of it is one message; %s", in->name,
		    input_options.only_lines ? "tr '\\0' '\\n' turns NUL into LF" : "-0 splits at NUL");
	else if (is_all && memchr(first.data, '\r', encoding_line_length(first.data, first.len)) != NULL)
		tool_warn("warning: %s has no LF, so all of it is one message%s", in->name,
		    input_options.only_lines ? "" : "; -D '\\r' splits at CR");
	else if (encoding_line_length(first.data, first.len) < first.len && hints && in->firstline == NULL)
		tool_warn("hint: %s has CRLF line ends and -l keeps the CR%s", in->name,
		    input_options.only_lines ? "" : "; tr -d '\\r' removes every CR");
}

void
source_check_name(const struct input *in, struct rmq_bytes record)
{
	static bool seen;
	bool bom = encoding_bom_length(record.data, record.len) > 0;

	if (seen || in->json || input_options.key_option != NULL ||
	    (!bom && encoding_line_length(record.data, record.len) == record.len))
		return;
	seen = true;
	if (input_options.always_hint || isatty(STDERR_FILENO))
		tool_warn("warning: %s %s, which worker -I drops, so its command would get another name; "
		    "let the command read standard input instead", source_place(in, in->records),
		    bom ? "starts with a byte order mark" : "ends in CR or LF");
}

void
source_check_split(const struct input *in)
{
	static bool warned;

	if (!in->split || warned)
		return;
	warned = true;
	tool_warn("warning: the message at %s is split, because it is longer than %s; the pattern of --multiline may "
	    "be wrong", source_place(in, in->records), in->max_message < MULTILINE_MAX ? "--max-message" : "1 MiB");
}

static void
warn_unmatched(const struct input *in, int64_t least)
{
	if (unmatched < least)
		return;
	tool_warn("warning: the pattern of --multiline matches none of %jd lines of %s, so they are joined",
	    (intmax_t)unmatched, in->name);
	unmatched = -1;
}

/* A line that matches begins a record, so only first lines need a test. */
void
source_check_match(const struct input *in, struct rmq_bytes record)
{
	const char *start = record.data, *end;

	if (unmatched < 0)
		return;
	if ((end = memchr(start, '\n', record.len)) == NULL)
		end = start + record.len;
	start += encoding_bom_length(start, record.len);
	if (firstline_matches(in->firstline, (struct rmq_bytes){ (size_t)(end - start), start }))
		unmatched = -1;
	else
		unmatched += (int64_t)(in->lines + 1 - input_line(in, in->records));
	warn_unmatched(in, UNMATCHED_LINES);
}

void
source_check_match_at_end(const struct input *in)
{
	warn_unmatched(in, 2);
}
