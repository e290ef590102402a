/* SPDX-License-Identifier: MIT */
/* Seeded properties of URLs, configuration files and passwords: how they are written does not change them. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>

#include "connect/ini.h"
#include "connect/password.h"
#include "connect/urls.h"

#define ONE_OF(...)	one_of((const char *[]){ __VA_ARGS__ }, sizeof (const char *[]){ __VA_ARGS__ } / sizeof(char *))
#define BOM		"\xef\xbb\xbf"

enum { ROUNDS = 5000, WORD_SIZE = 10 };

/* Replaces the C library's: no host exists, whatever this machine's name server says. */
int
getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **addresses)
{
	(void)host;
	(void)service;
	(void)hints;
	(void)addresses;
	return EAI_NONAME;
}

static size_t
below(size_t limit)
{
	static unsigned short seed[] = { 1, 2, 3 };

	return (size_t)nrand48(seed) % limit;
}

static const char *
one_of(const char **choices, size_t count)
{
	return choices[below(count)];
}

static void
random_word(char word[WORD_SIZE], const char *alphabet)
{
	size_t len = 1 + below(WORD_SIZE - 1);

	for (size_t i = 0; i < len; i++)
		word[i] = alphabet[below(strlen(alphabet))];
	word[len] = '\0';
}

static void
settings_survive_any_layout(void **state)
{
	(void)state;
	for (int i = 0; i < ROUNDS; i++) {
		const char *eol = ONE_OF("\n", "\r\n", "\r"), *quote = ONE_OF("", "'", "\"");
		char value[WORD_SIZE], file[256], *text = file;
		struct ini_line line = { 0 };

		random_word(value, *quote != '\0' ? "a #;=[]" : "a#;=:[]");
		snprintf(file, sizeof file, "%s%s%s%s%s%s%s%s%s%s%s", ONE_OF("", BOM),
		    ONE_OF("[prod]", " [ prod ]", "[prod] # [x]", "[prod];x"), eol, ONE_OF("", "; a", "\t#b"), eol,
		    ONE_OF("vhost=", "  vhost = ", "vhost\t=\t"), quote, value, quote,
		    ONE_OF("", " ", " # it's", "\t; x"), ONE_OF("", eol));
		assert_true(ini_next(&text, &line) && line.kind == INI_SECTION);
		assert_string_equal(line.name, "prod");
		assert_true(ini_next(&text, &line) && line.kind == INI_SETTING && line.number == 3);
		assert_string_equal(line.name, "vhost");
		assert_string_equal(ini_value(line.value, false), value);
		assert_false(ini_next(&text, &line));
	}
}

static void
passwords_survive_any_editor(void **state)
{
	char word[WORD_SIZE], file[32], *password;
	const char *wrong;

	(void)state;
	for (int i = 0; i < ROUNDS; i++) {
		random_word(word, "a #;\"'\t");
		snprintf(file, sizeof file, "%s%s%s", ONE_OF("", BOM), word, ONE_OF("", "\n", "\r\n", "\r", "\n \r\n"));
		password = password_take(file, strlen(file), &wrong);
		assert_non_null(password);
		assert_string_equal(password, word);
		free(password);
	}
}

static void
unescaped_passwords_are_understood_or_refused(void **state)
{
	char password[WORD_SIZE], text[128];
	int accepted = 0;

	(void)state;
	for (int i = 0; i < ROUNDS; i++) {
		const char *quote = ONE_OF("", "'", "\"");
		struct rmq_error e = { 0 };
		struct urls urls = { 0 };

		random_word(password, "ZZZ12/?#:,=");
		snprintf(text, sizeof text, "%s%samqp://user:%s@host%s%s%s", ONE_OF("", " ", BOM), quote, password,
		    ONE_OF("", ":7", "//", "/v?heartbeat=5"), quote, ONE_OF("", " ", "\r\n"));
		if (urls_add(&urls, text, &e)) {
			assert_string_equal(urls.uris->password, password);
			assert_string_equal(urls.uris->hosts->name, "host");
			rmq_uri_free(urls.uris);
			accepted++;
		}
		free(urls.uris);
		urls_hide(text);
		assert_null(strchr(text, 'Z'));
		assert_null(strchr(e.text, 'Z'));
	}
	assert_true(accepted > ROUNDS / 2);
}

static void
formatting_keeps_every_part(void **state)
{
	static const char list[] = "amqp://u:p%2F%40@a:1,[fe80::1%25eth0]:2/%2F?heartbeat=0&connection_timeout=9"
	    "&channel_max=3&frame_max=4096&connection_name=a%20b,amqps://:@b:5671/v?auth_mechanism=external"
	    "&cacertfile=a&certfile=c&keyfile=k&password=p&verify=verify_none&depth=2&server_name_indication=disable";
	struct urls urls = { 0 };
	char *text;

	(void)state;
	assert_true(urls_add(&urls, list, NULL));
	text = urls_format(urls.uris, urls.count);
	assert_string_equal(text, list);
	while (urls.count > 0)
		rmq_uri_free(&urls.uris[--urls.count]);
	free(urls.uris);
	free(text);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(settings_survive_any_layout),
		cmocka_unit_test(passwords_survive_any_editor),
		cmocka_unit_test(unescaped_passwords_are_understood_or_refused),
		cmocka_unit_test(formatting_keeps_every_part),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
