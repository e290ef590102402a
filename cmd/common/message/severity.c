/* SPDX-License-Identifier: MIT */
/* See severity.h. */

#include <string.h>

#include "message/severity.h"

enum { SEVERITIES = 8, NONE = -1 };
enum { WORD_SIZE = 16 };	/* holds the longest name of a severity or facility */

static const char *const severities[] = { "emergency", "alert", "critical", "error", "warning", "notice", "info",
    "debug", NULL };
static const char *const short_names[] = { "emerg", "alert", "crit", "err", "warn", "notice", "info", "debug", NULL };
static const char *const facilities[] = { "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp",
    "cron", "authpriv", "ftp", "ntp", "audit", "alert", "clock", "local0", "local1", "local2", "local3", "local4",
    "local5", "local6", "local7", NULL };

const char *
severity_name(int priority)
{
	return severities[priority % SEVERITIES];
}

const char *
severity_facility(int priority)
{
	return facilities[priority / SEVERITIES];
}

static int
find(const char *const *names, const char *word, size_t len)
{
	for (int i = 0; names[i] != NULL; i++)
		if (strlen(names[i]) == len && memcmp(names[i], word, len) == 0)
			return i;
	return NONE;
}

static int
find_severity(const char *word, size_t len)
{
	int place = find(severities, word, len);

	return place != NONE ? place : find(short_names, word, len);
}

int
severity_parse(const char *text, size_t len)
{
	const char *dot = memchr(text, '.', len);
	size_t first = dot != NULL ? (size_t)(dot - text) : 0;
	int facility = dot != NULL ? find(facilities, text, first) : SEVERITY_USER / SEVERITIES;
	int severity = dot != NULL ? find_severity(dot + 1, len - first - 1) : find_severity(text, len);

	return facility != NONE && severity != NONE ? facility * SEVERITIES + severity : NONE;
}

/* Copies a word in ASCII lower case, whatever the locale.  A word that is too long to be a name becomes empty. */
static size_t
lower_word(char lower[WORD_SIZE], const char *word, size_t len)
{
	if (len > WORD_SIZE)
		return 0;
	for (size_t i = 0; i < len; i++) {
		bool is_upper = word[i] >= 'A' && word[i] <= 'Z';

		lower[i] = (char)(is_upper ? word[i] - 'A' + 'a' : word[i]);
	}
	return len;
}

static int
facility_of_word(const char *word, size_t len)
{
	char lower[WORD_SIZE] = "";

	len = lower_word(lower, word, len);
	return find(facilities, lower, len);
}

/* Also knows the levels that logging libraries have beyond syslog's. */
static int
severity_of_word(const char *word, size_t len)
{
	static const char *const levels[] = { "fatal", "trace", NULL };
	static const char *const meanings[] = { "critical", "debug" };
	char lower[WORD_SIZE] = "";
	int level;

	len = lower_word(lower, word, len);
	level = find(levels, lower, len);
	if (level != NONE)
		return find_severity(meanings[level], strlen(meanings[level]));
	return find_severity(lower, len);
}

int
severity_of_key(const char *key, size_t len)
{
	const char *dot = memchr(key, '.', len);
	int facility = dot != NULL ? facility_of_word(key, (size_t)(dot - key)) : NONE;
	size_t last = len;
	int severity;

	while (last > 0 && key[last - 1] != '.')
		last--;
	severity = severity_of_word(key + last, len - last);
	return (facility != NONE ? facility * SEVERITIES : SEVERITY_USER) +
	    (severity != NONE ? severity : SEVERITY_USER_NOTICE % SEVERITIES);
}
