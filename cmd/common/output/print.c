/* SPDX-License-Identifier: MIT */
/* See print.h. */

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include <rmq_tuning.h>

#include "loop/loop.h"
#include "message/label.h"
#include "message/origin.h"
#include "output/detail.h"
#include "output/format.h"
#include "output/options.h"
#include "output/print.h"
#include "tool/date.h"
#include "tool/save.h"
#include "tool/tool.h"

enum { NOTHING = -1 };

static struct format	 format;
static int		 terminator;	/* a byte, or NOTHING */
static bool		 once;		/* the newline that a body ends with is that of its line */
static struct named_file file;		/* of -o */
static bool		 chats;
static bool		 complained;	/* about properties that cannot be decoded */

/* Chat is for people alone: whoever asks for a form wants data, and files are data. */
static bool
should_chat(const struct output_options *o)
{
	if (o->directory != NULL || o->file != NULL || o->detailed)
		return false;
	if (o->chat != CHAT_AUTO)
		return o->chat == CHAT_ALWAYS;
	return o->format == NULL && !o->json && !o->raw && o->terminator == '\n' && isatty(STDOUT_FILENO);
}

/* A newline is only what a line ends with; another byte was asked for. */
static int
choose_terminator(const struct output_options *o)
{
	bool lines = o->json || (o->format == NULL && o->directory == NULL && (chats || !o->raw));

	return lines || o->terminator != '\n' ? o->terminator : NOTHING;
}

static const char *
choose_format(const struct output_options *o, const char *line, const char *chat)
{
	if (o->json)
		return "%j";
	if (o->format != NULL)
		return o->format;
	if (o->raw || o->directory != NULL)
		return chats ? chat : "%s";
	return chats ? chat : line;
}

static void
check_options(const struct output_options *o)
{
	if (o->json && (o->format != NULL || o->raw))
		tool_usage("--json and --%s exclude each other", o->format != NULL ? "format" : "raw");
	if (o->detailed && (o->json || o->format != NULL || o->raw || o->directory != NULL))
		tool_usage("--long cannot be combined with another form of output, such as --json or --format");
	if (o->timestamps && !o->json && (o->format != NULL || o->raw || o->detailed || o->directory != NULL))
		tool_usage("--timestamps needs --json or the default format");
	if (o->format != NULL && *o->format != '\0' && strpbrk(o->format, "%\\") == NULL)
		tool_usage("--format=%s would print only that text; use %%s for the body, or -J for JSON",
		    o->format);
	if (o->file != NULL && o->directory != NULL)
		tool_usage("--output-file and --output-dir exclude each other");
	if (o->name != NAME_TIME && o->directory == NULL)
		tool_usage("--name needs --output-dir");
}

void
print_choose(const char *line, const char *chat)
{
	const struct output_options *o = &output_options;
	const char *spec;
	char why[64];

	check_options(o);
	chats = should_chat(o);
	terminator = choose_terminator(o);
	spec = choose_format(o, line, chat);
	if (format_compile(&format, spec, why, sizeof why))
		return;
	if (strcmp(why, opt_no_memory) == 0)
		tool_fail(EX_OSERR, "cannot prepare the output: out of memory");
	tool_usage("--format=%s: %s", spec, why);
}

void
print_no_second_newline(void)
{
	once = terminator == '\n' && !output_options.json && !output_options.detailed;
}

static void
warn_of_template(const char *name)
{
	const char *percent = strchr(name, '%');

	while (percent != NULL && !isalpha((unsigned char)percent[1]) && percent[1] != '{')
		percent = strchr(percent + 1, '%');
	if (percent != NULL && tool_has_terminal())
		tool_warn("warning: -o does not expand %% in '%s'; for files by date or key, see rmq help recipes",
		    name);
}

/* The byte with which every record ends, or -1. */
static int
record_end(void)
{
	return terminator != NOTHING ? terminator : format_last_byte(&format);
}

static void
end_old_record(struct output *out)
{
	output_add(out, &(char){ (char)record_end() }, 1);
	output_end(out, 0);
}

[[noreturn]] static void
fail_to_read(const char *path)
{
	tool_fail(EX_IOERR, "cannot read '%s': %s", path, strerror(errno));
}

void
print_end_cut_record(struct output *out, const char *path)
{
	int last = record_end();
	enum save_ending ending;

	if (out->added > 0)	/* print_open() has ended it */
		return;
	if (terminator == NOTHING && last != '\n' && last != '\0')
		return;
	if ((ending = save_check_ending(path, last)) == SAVE_UNKNOWN)
		fail_to_read(path);
	if (ending == SAVE_CUT)
		end_old_record(out);
}

/* A power cut can leave NULs at the end of a file.  Any other unfinished line may be a script's prefix for ours. */
static void
open_stdout(struct output *out, bool sync, unsigned group)
{
	int last = -1;

	output_open(out, STDOUT_FILENO, sync, group);
	if (out->appends && record_end() == '\n' && !save_last_byte("/dev/stdout", &last))
		fail_to_read("/dev/stdout");
	if (last == '\0')
		end_old_record(out);
}

static void
open_file(struct output *out, bool sync, unsigned group)
{
	warn_of_template(output_options.file);
	if (!named_open(&file, output_options.file, O_NONBLOCK, 0666))
		tool_fail(EX_CANTCREAT, "cannot write file '%s': %s", output_options.file, strerror(errno));
	output_open_named(out, &file, sync, group);
	if (out->error != 0)
		tool_fail(EX_IOERR, "cannot write file '%s': %s", output_options.file, strerror(out->error));
	if (file.follows && (terminator == NOTHING || terminator == '\n' || terminator == '\0'))
		print_end_cut_record(out, file.path);
}

void
print_open(struct output *out, struct folder *folder, bool sync, unsigned group)
{
	int error;

	signal(SIGXFSZ, SIG_IGN);
	if (output_options.directory == NULL) {
		if (output_options.file != NULL)
			open_file(out, sync, group);
		else
			open_stdout(out, sync, group);
		out->escape = out->escape && !output_options.raw;
		output_keep_whole(out);
		return;
	}
	if ((error = folder_open(folder, output_options.directory, sync)) != 0)
		tool_fail(error == EIO ? EX_IOERR : EX_CANTCREAT, "cannot use directory '%s': %s",
		    output_options.directory, strerror(error));
	output_open_folder(out, folder, group);
}

void
print_close(struct output *out, struct folder *folder)
{
	output_close(out);
	if (output_options.file != NULL)
		tool_close(file.fd, output_options.file);
	if (output_options.directory != NULL)
		folder_close(folder);
	format_report(&format);
	format_free(&format);
}

static int
folder_failed(const struct output *out)
{
	tool_warn("cannot %s a file in '%s': %s", out->uncreated ? "create" : "write", output_options.directory,
	    strerror(out->error));
	return out->uncreated ? EX_CANTCREAT : EX_IOERR;
}

static int
stdout_failed(const struct output *out)
{
	const char *why = out->deleted ? "its file was deleted; use -o FILE, which follows a rotation" :
	    named_strerror(out->error);
	char torn[64] = "";

	if (out->error == EPIPE && loop_sigpipe_was_default())
		loop_die(SIGPIPE);
	if (out->torn_at >= 0)
		snprintf(torn, sizeof torn, "; an incomplete message begins at byte %" PRId64, out->torn_at);
	if (output_options.file != NULL)
		tool_warn("cannot write file '%s': %s%s", output_options.file, why, torn);
	else
		tool_warn("cannot write standard output: %s%s", why, torn);
	return EX_IOERR;
}

int
print_failed(const struct output *out)
{
	int status = out->kind == OUTPUT_FOLDER ? folder_failed(out) : stdout_failed(out);

	return out->error == ENOMEM ? EX_OSERR : status;
}

void
print_chat(struct output *out, const char *text)
{
	if (!chats)
		return;
	output_add(out, text, strlen(text));
	output_end(out, 0);
}

void
print_chat_body(struct output *out, const char *text, struct rmq_bytes body)
{
	if (!chats)
		return;
	output_add(out, text, strlen(text));
	output_show(out, body.data, body.len);
	output_add(out, "\n", 1);
	output_end(out, 0);
}

static const struct rmq_properties *
decode(struct rmq *mq, const struct rmq_delivery *d)
{
	static struct rmq_properties properties;
	struct rmq_error error = { 0 };

	if (rmq_decode_properties(mq, d, &properties, &error))
		return &properties;
	if (!complained)
		tool_warn("cannot decode the properties of %s: %s",
		    label_message((struct rmq_bytes){ 0 }, d->routing_key), error.text);
	complained = true;
	return NULL;
}

/* A large body that the reader is slow to take is not copied. */
static void
keep_body(struct output *out, struct rmq *mq, const struct rmq_delivery *d)
{
	struct rmq_buffer buffer = { 0 };

	if (!output_borrows(out))
		return;
	rmq_take_body(mq, d, &buffer);
	output_keep(out, &buffer);
}

static void
print_time(struct output *out, int64_t ms)
{
	char text[DATE_TEXT];

	date_format_ms(ms, text);
	output_add(out, text, strlen(text));
	if (!chats)	/* whose lines begin with a blank */
		output_add(out, " ", 1);
}

static bool
is_line(struct rmq_bytes body)
{
	return body.len > 0 && ((const char *)body.data)[body.len - 1] == '\n';
}

void
print_detail(struct output *out, struct rmq *mq, const struct rmq_delivery *d, const char *queue)
{
	static uint64_t printed;

	detail_put(out, &(struct received){ .delivery = d, .properties = decode(mq, d), .queue = queue }, ++printed);
}

/* Text has no control characters below BEL.  Scripts are told only of a NUL. */
static void
suggest_raw(const struct output *out, struct rmq_bytes body)
{
	static bool suggested;
	const struct output_options *o = &output_options;
	const unsigned char *bytes = body.data;

	if (out->kind != OUTPUT_FILE || terminator != '\n' || o->json || o->detailed || suggested || body.len == 0)
		return;
	suggested = memchr(bytes, '\0', body.len) != NULL;
	for (size_t i = 0, end = tool_has_terminal() ? body.len : 0; i < end && !suggested; i++)
		suggested = bytes[i] < '\a';
	if (suggested)
		tool_warn("warning: a binary body is written as a line, with a newline; --raw writes it unchanged");
}

bool
print_is_plain(void)
{
	return once && !chats;
}

int64_t
print_receipt_time(void)
{
	return output_options.timestamps ? date_now_ms() : 0;
}

/* A tag must begin its line, so a format that ends with a value gets a missing newline. */
static void
put_lines(struct output *out, const struct received *r, const char *tag)
{
	bool ended = format_put_lines(&format, r, tag, out);

	if (ended && terminator == '\n')
		output_add(out, tag, strlen(tag));
	else if (!ended && *tag != '\0' && terminator == NOTHING && format_last_byte(&format) == -1)
		output_add(out, "\n", 1);
}

static void
print_record(struct output *out, struct rmq *mq, const struct rmq_delivery *d, const char *queue, uint64_t cookie,
    const char *tag)
{
	struct rmq_delivery line = *d;
	struct received received = { .delivery = &line, .queue = queue };
	bool named = output_options.name == NAME_MESSAGE_ID;
	char byte = (char)terminator;

	suggest_raw(out, d->body);
	if (once && is_line(d->body))
		line.body.len--;
	if (output_options.timestamps && line.received_at == 0)
		line.received_at = date_now_ms();
	if (output_options.timestamps && !output_options.json)
		print_time(out, line.received_at);
	if (format.properties || named || (format.routing && origin_may_differ(d)))
		received.properties = decode(mq, d);
	if (named && received.properties != NULL)
		output_wish(out, received.properties->message_id);
	if (output_options.detailed)
		print_detail(out, mq, d, queue);
	else if (tag == NULL)
		format_put(&format, &received, out);
	else
		put_lines(out, &received, tag);
	if (terminator != NOTHING)
		output_add(out, &byte, 1);
	if (terminator != NOTHING || format_last_byte(&format) == '\n')
		output_mark_delimiter(out);
	output_end(out, cookie);
	keep_body(out, mq, d);
}

void
print_message(struct output *out, struct rmq *mq, const struct rmq_delivery *d, const char *queue, uint64_t cookie)
{
	print_record(out, mq, d, queue, cookie, NULL);
}

void
print_lines(struct output *out, struct rmq *mq, const struct rmq_delivery *d, const char *queue, uint64_t cookie,
    const char *tag)
{
	if (tag != NULL)
		output_add(out, tag, strlen(tag));
	print_record(out, mq, d, queue, cookie, tag == NULL && out->escape ? "" : tag);
}
