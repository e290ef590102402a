/* SPDX-License-Identifier: MIT */
/* Configuration and password files: no line end becomes part of a name, value or password. */
#include "connect/ini.h"
#include "connect/password.h"
#include "fuzz.h"

static bool
is_one_line(const char *text)
{
	return strpbrk(text, "\r\n") == NULL;
}

static void
check_config(char *text)
{
	struct ini_line line = { 0 };

	for (size_t previous = 0; ini_next(&text, &line); previous = line.number) {
		FUZZ_CHECK(line.number > previous);
		FUZZ_CHECK(line.name != NULL ? is_one_line(line.name) : line.kind != INI_SETTING);
		FUZZ_CHECK(line.value == NULL || is_one_line(ini_value(line.value, line.number % 2 == 0)));
	}
}

static void
check_password(char *text, size_t size)
{
	const char *wrong;
	char *password = password_take(text, size, &wrong);

	FUZZ_CHECK(password != NULL ? *password != '\0' && is_one_line(password) : wrong != NULL);
	for (size_t i = 0; i < size; i++)
		FUZZ_CHECK(text[i] == '\0');
	free(password);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *config = fuzz_copy(data, size, 1), *password = fuzz_copy(data, size, 0);

	check_config(config);
	check_password(password, size);
	free(config);
	free(password);
	return 0;
}
