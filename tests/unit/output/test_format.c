/* SPDX-License-Identifier: MIT */
/* Formats: every letter, every escape, what is refused, and what a terminal gets to see. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "output/format.h"

static struct rmq_delivery delivery;
static struct rmq_properties properties;
static struct received received = { .delivery = &delivery, .properties = &properties, .queue = "tasks" };
static bool escape;

static struct rmq_bytes
bytes(const char *s, size_t len)
{
	return (struct rmq_bytes){ len, s };
}

static int
reset(void **state)
{
	(void)state;
	delivery = (struct rmq_delivery){
		.exchange = rmq_bytes("logs"),
		.routing_key = rmq_bytes("kern.critical"),
		.body = bytes("a\0b", 3),
	};
	properties = (struct rmq_properties){ 0 };
	received.properties = &properties;
	escape = false;
	return 0;
}

/* What the format prints, read back from a file. */
static size_t
print(const char *spec, char *got, size_t size)
{
	FILE *file = tmpfile();
	struct output out;
	struct format f;
	char why[64] = "";
	ssize_t n;

	assert_true(format_compile(&f, spec, why, sizeof why));
	output_open(&out, fileno(file), false, 1);
	out.escape = escape;
	format_put(&f, &received, &out);
	output_finish(&out);
	assert_int_equal(out.error, 0);
	n = pread(fileno(file), got, size, 0);
	assert_true(n >= 0);
	output_close(&out);
	format_free(&f);
	fclose(file);
	return (size_t)n;
}

static void
assert_prints(const char *spec, const char *expected, size_t len)
{
	char got[512];
	size_t n = print(spec, got, sizeof got);

	assert_int_equal(n, len);
	assert_memory_equal(got, expected, len);
}

#define PRINTS(spec, literal) assert_prints(spec, literal, sizeof(literal) - 1)

static void
letters_of_the_delivery(void **state)
{
	(void)state;
	PRINTS("%s", "a\0b");
	PRINTS("%S", "3");
	PRINTS("%r", "kern.critical");
	PRINTS("%e", "logs");
	PRINTS("%q", "tasks");
	PRINTS("%q/%e %r:%s|%S", "tasks/logs kern.critical:a\0b|3");
	PRINTS("%s%s", "a\0ba\0b");
}

static void
letters_of_the_properties(void **state)
{
	struct rmq_table *headers = rmq_table_new();
	struct rmq_error error = { 0 };

	(void)state;
	assert_true(rmq_table_set(headers, "n", RMQ_STRING, "x", &error));
	properties.headers = headers;
	properties.message_id = rmq_bytes("id 1");
	properties.correlation_id = rmq_bytes("17");
	properties.has = RMQ_HAS_TIMESTAMP;
	properties.timestamp = 1795417200;
	PRINTS("%h", "{\"n\":\"x\"}");
	PRINTS("[%i] %c %T", "[id 1] 17 1795417200");
	rmq_table_free(headers);
}

static void
letters_of_all_the_other_properties(void **state)
{
	char got[64], *end;
	size_t n;

	(void)state;
	properties = (struct rmq_properties){
		.content_type = rmq_bytes("text/plain"), .content_encoding = rmq_bytes("gzip"),
		.reply_to = rmq_bytes("back"), .expiration = rmq_bytes("5000"), .type = rmq_bytes("order"),
		.user_id = rmq_bytes("me"), .app_id = rmq_bytes("shop"), .cluster_id = rmq_bytes("old"),
		.has = RMQ_HAS_DELIVERY_MODE | RMQ_HAS_PRIORITY | RMQ_HAS_TIMESTAMP, .delivery_mode = 2, .priority = 0,
	};
	PRINTS("%C %E %R %x %k %u %a %l %m %P %d", "text/plain gzip back 5000 order me shop old 2 0 false");
	properties.timestamp = (uint64_t)time(NULL) - 1000;
	n = print("%A", got, sizeof got - 1);
	got[n] = '\0';
	assert_in_range(strtol(got, &end, 10), 1000, 1600);
	assert_int_equal(*end, '\0');
	n = print("%t", got, sizeof got - 1);
	got[n] = '\0';
	assert_non_null(strptime(got, "%Y-%m-%dT%H:%M:%SZ", &(struct tm){ 0 }));
}

static void
a_name_is_a_header_or_a_property(void **state)
{
	struct rmq_table *headers = rmq_table_new();
	struct rmq_error error;

	(void)state;
	assert_true(rmq_table_set(headers, "n", RMQ_INT32, "5", &error));
	assert_true(rmq_table_set(headers, "type", RMQ_BOOL, "true", &error));
	properties.headers = headers;
	properties.type = rmq_bytes("order");
	PRINTS("%{n}|%{type}|%{header:type}|%{routing-key}|%{none}|%3{n}", "5|order|true|kern.critical||  5");
	rmq_table_free(headers);
}

static void
a_path_selects_from_a_json_body(void **state)
{
	(void)state;
	delivery.body = rmq_bytes("{\"temp\": 21.50, \"at\": {\"room\": \"a\\tb\", \"ids\": [1, 2]}, \"off\": null}");
	PRINTS("%{.temp}|%{.at.room}|%{.at.ids[1]}|%{.off}|%{.none}|%6{.temp}", "21.50|a\tb|2|null|| 21.50");
	PRINTS("%{.at}", "{\"room\":\"a\\tb\",\"ids\":[1,2]}");
	received.properties = NULL;
	PRINTS("%{.\"temp\"}", "21.50");
	delivery.body = rmq_bytes("temp");
	PRINTS("%{.temp}|", "|");
}

static void
a_header_takes_precedence_over_a_path(void **state)
{
	struct rmq_table *headers = rmq_table_new();
	struct rmq_error error;

	(void)state;
	delivery.body = rmq_bytes("{\"a\": 1, \"b\": 2, \"c\": {\"d\": 3}}");
	assert_true(rmq_table_set(headers, ".a", RMQ_STRING, "header", &error));
	assert_true(rmq_table_set(headers, ".b[", RMQ_STRING, "no path", &error));
	assert_true(rmq_table_set(headers, ".c", RMQ_JSON, "{\"d\": 4}", &error));
	properties.headers = headers;
	PRINTS("%{.a}|%{.b}|%{header:.b}|%{.b[}|%{.c}|%{.c.d}", "header|2||no path||4");
	rmq_table_free(headers);
}

static void
blanks_fill_a_width(void **state)
{
	(void)state;
	delivery.routing_key = rmq_bytes("gr\xc3\xbc\xc3\x9f" "e");
	PRINTS("%-8r|%8r|%3r|%-3S|%3S|%2i|", "gr\xc3\xbc\xc3\x9f" "e   |   gr\xc3\xbc\xc3\x9f" "e|gr\xc3\xbc\xc3\x9f"
	    "e|3  |  3|  |");
	PRINTS("%40e", "                                    logs");
	PRINTS("%-5s|", "a\0b  |");
}

static void
the_envelope_is_a_letter_too(void **state)
{
	(void)state;
	delivery.tag = 7;
	delivery.body = bytes("a\033", 2);
	properties.message_id = rmq_bytes("m");
	PRINTS("%r\\t%j\\n", "kern.critical\t{\"exchange\":\"logs\",\"routing_key\":\"kern.critical\",\"queue\":\"tasks\","
	    "\"redelivered\":false,\"delivery_tag\":7,\"properties\":{\"message_id\":\"m\"},\"payload_bytes\":2,"
	    "\"payload\":\"a\\u001b\",\"payload_encoding\":\"string\"}\n");
	delivery.properties = bytes("\xff\xff", 2);
	received.properties = NULL;
	delivery.body = bytes("", 0);
	PRINTS("%j", "{\"exchange\":\"logs\",\"routing_key\":\"kern.critical\",\"queue\":\"tasks\",\"redelivered\":false,"
	    "\"delivery_tag\":7,\"properties\":{\"$undecodable\":\"//8=\"},\"payload_bytes\":0,\"payload\":\"\","
	    "\"payload_encoding\":\"string\"}");
}

static void
a_line_for_syslog(void **state)
{
	struct rmq_table *headers = rmq_table_new();
	struct rmq_error error = { 0 };

	(void)state;
	delivery.body = rmq_bytes("one\ntwo\n");
	PRINTS("%y|", "<2>1 - - - - - - one#012two|");
	assert_true(rmq_table_set(headers, "facility", RMQ_STRING, "cron", &error));
	assert_true(rmq_table_set(headers, "severity", RMQ_STRING, "error", &error));
	assert_true(rmq_table_set(headers, "hostname", RMQ_STRING, "web1", &error));
	assert_true(rmq_table_set(headers, "procid", RMQ_STRING, "17", &error));
	properties = (struct rmq_properties){ .headers = headers, .app_id = rmq_bytes("my job"),
	    .type = rmq_bytes("a type that is longer than MSGIDs"), .has = RMQ_HAS_TIMESTAMP, .timestamp = 1795417200 };
	delivery.body = bytes("", 0);
	PRINTS("%y", "<75>1 2026-11-23T07:00:00Z web1 my?job 17 a?type?that?is?longer?than?MSGID - ");
	rmq_table_free(headers);
}

static void
absent_properties_print_nothing(void **state)
{
	(void)state;
	PRINTS("%h|%i|%c|%T|", "{}||||");
	received.properties = NULL;
	PRINTS("%h|%i|%c|%T|", "{}||||");
}

static void
escapes_of_the_format(void **state)
{
	(void)state;
	PRINTS("a\\n\\t\\r\\0\\\\z", "a\n\t\r\0\\z");
	PRINTS("\\x41\\x0a\\xfF", "A\n\xff");
	PRINTS("100%% %S%%", "100% 3%");
	PRINTS("", "");
	PRINTS("no letters", "no letters");
}

static void
only_what_is_shown_is_decoded(void **state)
{
	struct format f;
	char why[64];

	(void)state;
	assert_true(format_compile(&f, "%q %e %r %s %S%%h", why, sizeof why));
	assert_false(f.properties);
	format_free(&f);
	assert_true(format_compile(&f, "%s %T", why, sizeof why));
	assert_true(f.properties);
	format_free(&f);
}

static void
assert_refused(const char *spec, const char *reason)
{
	struct format f;
	char why[64] = "";

	assert_false(format_compile(&f, spec, why, sizeof why));
	assert_string_equal(why, reason);
	format_free(&f);
}

static void
bad_formats_are_named(void **state)
{
	(void)state;
	assert_refused("%s%Z", "unknown %Z");
	assert_refused("a\\qb", "unknown \\q");
	assert_refused("100%", "incomplete %");
	assert_refused("%-20", "incomplete %-20");
	assert_refused("%-20Z", "unknown %-20Z");
	assert_refused("%12345s", "unknown %12345");
	assert_refused("%5%", "unknown %5%");
	assert_refused("a%{customer", "incomplete %{");
	assert_refused("%{}", "unknown %{}");
	assert_refused("\\", "incomplete \\");
	assert_refused("\\x4", "incomplete \\x");
	assert_refused("\\xg0", "incomplete \\x");
}

static void
a_message_does_not_drive_the_terminal(void **state)
{
	(void)state;
	escape = true;
	delivery.body = bytes("\033[31m\r\0", 7);
	delivery.routing_key = rmq_bytes("k\a");
	PRINTS("%s", "\\033[31m\\r\\0");
	PRINTS("\\x1b[1m%r\\x1b[0m\\n", "\033[1mk\\a\033[0m\n");
}

static void
a_long_text_is_escaped_whole(void **state)
{
	static char body[20000], expected[20000];
	char *got = malloc(30000);
	size_t n;

	(void)state;
	assert_non_null(got);
	memset(body, 'x', sizeof body);
	memset(expected, 'x', sizeof expected);
	escape = true;
	delivery.body = bytes(body, sizeof body);
	n = print("%s", got, 30000);
	assert_int_equal(n, sizeof expected);
	assert_memory_equal(got, expected, n);
	free(got);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(letters_of_the_delivery, reset),
		cmocka_unit_test_setup(letters_of_the_properties, reset),
		cmocka_unit_test_setup(letters_of_all_the_other_properties, reset),
		cmocka_unit_test_setup(a_name_is_a_header_or_a_property, reset),
		cmocka_unit_test_setup(a_path_selects_from_a_json_body, reset),
		cmocka_unit_test_setup(a_header_takes_precedence_over_a_path, reset),
		cmocka_unit_test_setup(blanks_fill_a_width, reset),
		cmocka_unit_test_setup(the_envelope_is_a_letter_too, reset),
		cmocka_unit_test_setup(a_line_for_syslog, reset),
		cmocka_unit_test_setup(absent_properties_print_nothing, reset),
		cmocka_unit_test_setup(escapes_of_the_format, reset),
		cmocka_unit_test_setup(only_what_is_shown_is_decoded, reset),
		cmocka_unit_test_setup(bad_formats_are_named, reset),
		cmocka_unit_test_setup(a_message_does_not_drive_the_terminal, reset),
		cmocka_unit_test_setup(a_long_text_is_escaped_whole, reset),
	};

	return cmocka_run_group_tests_name("format", tests, NULL, NULL);
}
