/* SPDX-License-Identifier: MIT */
/* queue info: the report as text */

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "connect/connect.h"
#include "connect/version.h"
#include "management/text.h"
#include "message/retry_name.h"
#include "queue/info/report.h"
#include "queue/row.h"
#include "tool/escape.h"
#include "tool/screen.h"

enum { LABEL_WIDTH = 14, MAX_ITEMS = 10, MAX_DESTINATIONS = 20 };

static void
put_value(FILE *out, const json_t *value)
{
	if (value == NULL || json_is_null(value))
		fputs("unknown", out);
	else if (json_is_string(value))
		fputs(json_string_value(value), out);
	else if (json_is_real(value))
		fprintf(out, "%.1f", json_real_value(value));
	else
		json_dumpf(value, out, JSON_COMPACT | JSON_ENCODE_ANY);
}

/* On a terminal, long lines are broken at blanks. */
static void
print_wrapped(const char *label, const char *text)
{
	int width = isatty(STDOUT_FILENO) ? screen_width() - LABEL_WIDTH : 0;

	while (width > 0 && (int)strlen(text) > width) {
		int len = width;

		while (len > 0 && text[len] != ' ')
			len--;
		if (len == 0)
			break;
		printf("%-*s%.*s\n", LABEL_WIDTH, label, len, text);
		text += len + 1;
		label = "";
	}
	printf("%-*s%s\n", LABEL_WIDTH, label, text);
}

static bool
is_shown(char condition, const json_t *value)
{
	if (condition == '?')
		return json_is_true(value) || json_integer_value(value) > 0 || json_is_string(value);
	if (condition == '!' || condition == '~')
		return condition == '!' ? json_is_false(value) : json_is_null(value);
	return !json_is_false(value) && !(json_is_object(value) && json_object_size(value) == 0);
}

/*
 * In the template, {NAME} is a member of the object and {} is the object itself.  A part in [brackets] is left out if
 * its first member is false or an empty object.  {?NAME}, {!NAME} and {~NAME} are such members that are not printed:
 * the first must be true, positive or a string, the second false, and the third null.
 */
static void
print_line(const char *label, const char *template, const json_t *object)
{
	struct text line;
	char *safe;

	text_open(&line);
	for (const char *p = template; *p != '\0'; p++) {
		const char *name = *p == '[' || *p == '{' ? strchr(p, '{') + 1 : "";
		bool is_flag = *name == '?' || *name == '!' || *name == '~';
		const json_t *value;
		char member[32];

		snprintf(member, sizeof member, "%.*s", (int)strcspn(name + is_flag, "}"), name + is_flag);
		value = *member != '\0' ? json_object_get(object, member) : object;
		if (*p == '{') {
			if (!is_flag)
				put_value(line.out, value);
			p = strchr(p, '}');
		} else if (*p == '[' && !is_shown(*name, value)) {
			p = strchr(p, ']');
		} else if (*p != '[' && *p != ']') {
			putc(*p, line.out);
		}
	}
	text_close(&line);
	safe = text_check(escape_for(isatty(STDOUT_FILENO), line.data, line.len));
	print_wrapped(label, safe);
	free(safe);
	free(line.data);
}

static void
print_items(const char *label, const char *template, const json_t *list, size_t max,
    void (*print_rest)(const json_t *item))
{
	size_t count = json_array_size(list), shown = count > max && isatty(STDOUT_FILENO) ? max : count;

	if (count == 0)
		print_wrapped(label, json_is_array(list) ? "none" : "unknown");
	for (size_t i = 0; i < shown; i++) {
		print_line(i == 0 ? label : "", template, json_array_get(list, i));
		if (print_rest != NULL)
			print_rest(json_array_get(list, i));
	}
	if (shown < count)
		printf("%*sand %zu more, which -J shows\n", LABEL_WIDTH, "", count - shown);
}

static void
print_list(const char *label, const char *template, const json_t *list)
{
	print_items(label, template, list, MAX_ITEMS, NULL);
}

/* Prints the item's suggested command, if any.  It is never wrapped, so that it can be pasted into a shell. */
static void
print_command(const json_t *item)
{
	if (*text_member(item, "command") == '\0')
		return;
	printf("%*s", LABEL_WIDTH + 2, "");
	text_print(text_member(item, "command"), isatty(STDOUT_FILENO));
	putchar('\n');
}

static void
print_channel(const json_t *consumer)
{
	const json_t *channel = json_object_get(consumer, "channel");
	double rate = row_number(channel, "rate_ack");
	char template[160];

	snprintf(template, sizeof template, "  %sholds {unacked}%s[{?idle_seconds}, idle for {idle_seconds}s]",
	    row_number(channel, "consumers") > 1 ? "channel of {consumers} consumers " : "",
	    rate > 0 ? ", {rate_ack} acks a second" : rate == 0 ? ", no acks" : "");
	if (!json_is_false(json_object_get(consumer, "acknowledges")))
		print_line("", template, channel);
}

static void
print_consumers(const json_t *report)
{
	const json_t *consumers = json_object_get(report, "consumer_details");
	double unlisted = row_number(report, "unacked_unlisted"), rest = row_number(report, "unacked");
	size_t count = json_array_size(consumers);

	if (count > 0 || unlisted <= 0)
		print_items("consumers", "[{~connection_name}name ][{connection_name}, ][{~host}address ]{host}"
		    "[{?port}:{port}], user {user}[{?acknowledges}, prefetch {prefetch}]"
		    "[{!acknowledges}, does not acknowledge][{?standby}, on standby]", consumers, MAX_ITEMS,
		    print_channel);
	for (size_t i = 0; i < count; i++)
		rest -= json_number_value(json_object_get(json_array_get(consumers, i), "unacked"));
	if (unlisted > 0)
		printf("%-*s%s%.0f%s %s held by no listed consumer\n", LABEL_WIDTH, count > 0 ? "" : "consumers",
		    unlisted < rest ? "at least " : "", unlisted, count > 0 ? " more" : "",
		    unlisted > 1 ? "are" : "is");
}

static void
print_settings(const json_t *report)
{
	json_t *settings = json_object_get(report, "settings"), *setting;
	json_t *list = json_is_object(settings) ? json_array() : json_null();
	const char *name;

	print_line("policy", json_is_false(json_object_get(report, "policy")) ?
	    "none[, operator policy {operator_policy}]" : "{policy}[, operator policy {operator_policy}]", report);
	json_object_foreach(settings, name, setting) {
		json_t *item = json_copy(setting), *value = json_object_get(setting, "value");

		text_set(item, "name", json_string(name));
		if (json_is_string(value) && json_string_length(value) == 0)
			text_set(item, "value", json_string("''"));
		text_append(list, item);
	}
	print_list(json_is_null(json_object_get(report, "policy")) ? "arguments" : "settings",
	    "{name} = {value} ({source})", list);
	json_decref(list);
}

static void
print_dead_letters(const json_t *route, const json_t *related)
{
	const json_t *dead = json_array_get(related, json_array_size(related) - 1);	/* QUEUE.dead is listed last */
	const char *binding = "{type} {name}[, key '{routing_key}']";

	if (json_is_false(route) && retry_name_is_dead(rmq_bytes(text_member(dead, "queue")), NULL)) {
		print_line("dead letters", "workers that count attempts move failed jobs to {queue}", dead);
		print_wrapped("", "the broker drops messages that are rejected, expire or exceed a limit "
		    "(no dead-letter exchange)");
		return;
	}
	if (!json_is_object(route)) {
		print_wrapped("dead letters", json_is_false(route) ? "dropped (no dead-letter exchange)" : "unknown");
		return;
	}
	print_line("dead letters", *text_member(route, "exchange") != '\0' ?
	    "exchange {exchange}[, key '{routing_key}']" : "default exchange[, key '{routing_key}']", route);
	if (strcmp(text_member(route, "outcome"), "arrives") == 0)
		print_items("  bound to", binding, json_object_get(route, "destinations"), MAX_DESTINATIONS, NULL);
	else if (*text_member(route, "exchange") != '\0')
		print_items("  bound to", binding, json_object_get(route, "bindings"), MAX_DESTINATIONS, NULL);
	print_list("  route", "key [{?pattern}like ]'{routing_key}': {outcome}[ in queue {queue}][ ({reason})]",
	    json_object_get(route, "routes"));
}

static void
print_counts(const json_t *report)
{
	print_line("counts", json_integer_value(json_object_get(report, "consumers_waiting")) > 0 ?
	    "ready {ready}, unacked {unacked}, consumers {consumers_active} active, {consumers_waiting} waiting" :
	    "ready {ready}, unacked {unacked}, consumers {consumers}", report);
	if (json_integer_value(json_object_get(report, "held")) > 0)
		print_line("held", "{held}[{?messages_delayed}, delayed {messages_delayed}]"
		    "[{?messages_dlx}, dead letters {messages_dlx}]", report);
	if (row_number(report, "delayed_sends") > 0)
		print_line("send --delay", "{delayed_sends} on the way", report);
	else if (row_number(report, "delayed_sends") < 0)
		print_line("send --delay", "unknown[{?delayed_sends_min}, at least {delayed_sends_min}]"
		    "[{?delayed_sends_max}, at most {delayed_sends_max} (other destinations share rmq-delay.*)]",
		    report);
}

/* Prints `start' and the subjects as one sentence, or nothing if there are no subjects. */
static void
print_sentence(const char *label, const char *start, const json_t *subjects)
{
	size_t count = json_array_size(subjects);
	struct text sentence;

	if (count == 0)
		return;
	fputs(start, text_open(&sentence));
	for (size_t i = 0; i < count; i++) {
		const char *subject = json_string_value(json_array_get(subjects, i));

		fprintf(sentence.out, " %s%s", strcmp(subject, "policies") == 0 ? "policies on retry queues" : subject,
		    i + 1 == count ? "." : i + 2 == count ? " or" : ",");
	}
	print_wrapped(label, text_close(&sentence));
	free(sentence.data);
}

/* Returns a copy of the findings, in which the sentence before each command names the options that it needs. */
static json_t *
with_connection_advice(const json_t *findings)
{
	json_t *copy = text_check(json_deep_copy(findings)), *finding;
	size_t i;

	json_array_foreach(copy, i, finding) {
		const char *text = text_member(finding, "text");
		int before_stop = (int)strlen(text) - 1;

		if (*text_member(finding, "command") != '\0')
			text_set(finding, "text",
			    json_sprintf("%.*s%s.", before_stop, text, connect_same_options(ADVISED_HERE)));
	}
	return copy;
}

static void
print_findings(const json_t *report)
{
	json_t *findings = with_connection_advice(json_object_get(report, "findings"));
	const json_t *checked = json_object_get(report, "checked");

	if (json_array_size(findings) > 0)
		print_items("findings", "{text}", findings, MAX_ITEMS, print_command);
	else
		print_sentence("findings", "No problem was found with", checked);
	print_sentence(json_array_size(findings) + json_array_size(checked) > 0 ? "" : "findings",
	    "It was not possible to check", json_object_get(report, "unchecked"));
	json_decref(findings);
}

static void
print_related(const json_t *queues)
{
	const char *options = connect_same_options(ADVISED_HERE);
	char template[192] = "{queue}: ready {ready}[{?held}, held {held}][, policy {policy}]"
	    "[{?unacked}, unacked {unacked}]";
	size_t len = strlen(template);

	if (*options != '\0')
		snprintf(template + len, sizeof template - len, "[{?command}; count its errors%s:]", options);
	print_items("retry, dead", template, queues, MAX_ITEMS, print_command);
}

void
info_print(const json_t *report)
{
	const json_t *missing = json_object_get(report, "missing");
	const json_t *age = json_object_get(report, "oldest_age_seconds");

	print_line("queue", "{queue}, type {type}[{?durable}, durable][{?exclusive}, exclusive]"
	    "[{?auto_delete}, auto-delete]", report);
	print_line("broker", "{host} port {port}, cluster {cluster}, {product}[{~product} product] "
	    "[{~version}of ]{version}[{~version} version][{!supported} " VERSION_ADVICE "]", report);
	print_line("virtual host", "{vhost}", report);
	print_settings(report);
	print_counts(report);
	print_line("per second", "in {rate_in}, out {rate_out}, delivered {rate_delivered}", report);
	print_line("oldest", json_is_integer(age) ? "{} s" : json_is_false(age) ? "none" :
	    "unknown (needs a classic queue, timestamps and statistics)", age);
	print_list("bindings", "exchange {exchange}, key '{routing_key}'[, {arguments}]"
	    "[{?return_exchange} (return exchange; do not copy this binding)]", json_object_get(report, "bindings"));
	print_consumers(report);
	print_dead_letters(json_object_get(report, "dead_letters"), json_object_get(report, "related_queues"));
	print_related(json_object_get(report, "related_queues"));
	if (json_array_size(missing) > 0)
		print_list("missing", "{}", missing);
	print_findings(report);
}
