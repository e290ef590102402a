/* SPDX-License-Identifier: MIT */
/* See key.h. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "input/options.h"
#include "input/source.h"
#include "match/jsonscan.h"
#include "match/template.h"
#include "publish/due.h"
#include "publish/key.h"
#include "tool/cmdline.h"
#include "tool/encoding.h"
#include "tool/escape.h"
#include "tool/tool.h"

#define NO_FALLBACK ", and no routing key was given"

static const char	*fallback_key;
static sender_prepare	*next_prepare;
static struct template	 template;	/* --routing-key-from */
static bool		 warned_of_dots;

/* A byte order mark is removed from every record, not only the first, because files get concatenated. */
static struct rmq_bytes
without_bom(struct rmq_bytes record)
{
	size_t bom = encoding_bom_length(record.data, record.len);

	return (struct rmq_bytes){ record.len - bom, (const char *)record.data + bom };
}

static bool
use_key(struct rmq_message *m, struct rmq_bytes key, struct rmq_error *why)
{
	if (!rmq_utf8(key))
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "the routing key is not UTF-8");
	m->routing_key = key;
	return next_prepare == NULL || next_prepare(m, why);
}

static bool
split(struct rmq_message *m, struct rmq_error *why)
{
	struct rmq_bytes line = without_bom(m->body), delimiter = input_options.key_delimiter;
	const char *start = line.data, *end = memmem(start, line.len, delimiter.data, delimiter.len);

	if (end != NULL) {
		m->body = (struct rmq_bytes){ line.len - (size_t)(end - start) - delimiter.len, end + delimiter.len };
		return use_key(m, (struct rmq_bytes){ (size_t)(end - start), start }, why);
	}
	if (fallback_key != NULL)
		return use_key(m, rmq_bytes(fallback_key), why);
	return rmq_fail(why, RMQ_BAD_RECORD, 0, "it has no key delimiter" NO_FALLBACK);
}

/* Logs in the Elastic Common Schema have members such as "log.level", which the path .log.level does not reach. */
static void
warn_of_dotted_member(const struct selector *field, struct rmq_bytes line)
{
	struct rmq_bytes name = rmq_bytes(field->name + 1);
	char path[512];
	bool is_whole;

	if (warned_of_dots || field->literal || field->path.count < 2)
		return;
	/* Most lines lack even the text of the name, and need not be parsed again. */
	if (line.len < name.len || memmem(line.data, line.len, name.data, name.len) == NULL)
		return;
	if (jsonscan_member(jsonscan_document(line), name).data == NULL)
		return;
	warned_of_dots = true;
	snprintf(path, sizeof path, ".\"%.*s\"", RMQ_TEXT(name));
	is_whole = strchr(template.name, '{') == NULL;
	tool_warn("warning: a line has no key at %s, but has a member named '%.*s'; for that member, use %s%s",
	    field->name, RMQ_TEXT(name), is_whole ? "--routing-key-from " : "the path ",
	    is_whole ? cmdline_word(path) : path);
}

static bool
read_fields(struct rmq_message *m, struct rmq_error *why)
{
	struct template_result key = template_fill(&template, NULL, &(struct rmq_delivery){ .body = m->body });

	if (key.lacking == NULL)
		return use_key(m, key.text, why);
	warn_of_dotted_member(key.lacking, m->body);
	if (fallback_key != NULL)
		return use_key(m, rmq_bytes(fallback_key), why);
	if (key.not_json)
		return rmq_fail(why, RMQ_BAD_RECORD, 0, "it is not JSON%s" NO_FALLBACK, selector_explain(key.lacking));
	return rmq_fail(why, RMQ_BAD_RECORD, 0, "it has no %s %s" NO_FALLBACK,
	    key.lacking->kind == SELECTOR_REGEX ? "match for" : "string, number or boolean at", key.lacking->name);
}

/* A line has only a body, so a property or header is a mistake. */
static void
parse_template(const char *text)
{
	const char *wrong = template_parse(&template, text);

	for (size_t i = 0; wrong == NULL && i < template.count; i++)
		if (template.parts[i].field.kind != SELECTOR_PATH && template.parts[i].field.kind != SELECTOR_REGEX)
			wrong = "not a JSON path such as .level, a template such as app.{.level}, or regex:PATTERN";
	if (wrong != NULL)
		tool_usage("--routing-key-from '%s': %s", text, wrong);
}

/* --multiline conflicts because a part of a message that its time limit splits off would have no key. */
static const char *
conflicting_option(void)
{
	if (input_options.key_path != NULL && input_options.key_delimiter.len > 0)
		return "--key-delimiter";
	if (input_options.multiline != NULL)
		return "--multiline";
	return due_later() ? "--delay or --at" : input_options.json ? "--json" : NULL;
}

void
key_start(struct target *target, const char *default_key)
{
	struct rmq_bytes delimiter = input_options.key_delimiter;
	const char *path = input_options.key_path, *conflict = conflicting_option();

	if (conflict != NULL)
		tool_usage("%s cannot be combined with %s", input_options.key_option, conflict);
	if (path != NULL) {
		parse_template(path);
	} else if (input_options.crlf ? rmq_bytes_equal(delimiter, rmq_bytes("\r\n")) :
	    memchr(delimiter.data, input_options.delimiter, delimiter.len) != NULL) {
		tool_usage("--key-delimiter must differ from the delimiter between messages");
	}
	fallback_key = default_key;
	next_prepare = target->prepare;
	target->prepare = path != NULL ? read_fields : split;
	target->routing_key = NULL;
}

/* Says what looks wrong with a key, or NULL.  An opening quote suffices, as the delimiter may cut a quoted field. */
static const char *
find_mistake(struct rmq_bytes key)
{
	const unsigned char *text = key.data;

	if (key.len == 0)
		return "is empty";
	if (text[0] == '"' || text[0] == '\'')
		return "is quoted";
	if (text[0] == ' ' || text[key.len - 1] == ' ')
		return "begins or ends with a blank";
	if (memmem(text, key.len, "\xc2\xa0", 2) != NULL)
		return "has a no-break space";
	for (size_t i = 0; i < key.len; i++)
		if (text[i] < ' ' || text[i] == 0x7f)
			return "has a control character";
	return NULL;
}

void
key_check(const struct input *in, struct rmq_bytes key)
{
	static bool warned;
	const char *mistake;
	char *shown;

	if (input_options.key_delimiter.len == 0 || warned || key.data == fallback_key ||
	    (mistake = find_mistake(key)) == NULL)
		return;
	warned = true;
	shown = escape_for(false, key.data, key.len);
	tool_warn("warning: the routing key '%s' in %s %s; -K does not read CSV, and sends each key as it is",
	    shown != NULL ? shown : "...", source_place(in, in->records), mistake);
	free(shown);
}

bool
key_skips(struct rmq_bytes record)
{
	struct rmq_bytes delimiter = input_options.key_delimiter;

	if (input_options.key_option == NULL || fallback_key != NULL)
		return false;
	record = without_bom(record);
	return encoding_line_length(record.data, record.len) == 0 &&
	    (delimiter.len == 0 || memmem(record.data, record.len, delimiter.data, delimiter.len) == NULL);
}

/* A few lines may all lack the field, but a similar name shows that they went to the wrong key. */
void
key_end(void)
{
	for (size_t i = 0; i < template.count && !warned_of_dots; i++)
		if (tool_has_terminal() || template.parts[i].field.nearest.name.len > 0)
			selector_report(&template.parts[i].field);
	template_free(&template);
}
