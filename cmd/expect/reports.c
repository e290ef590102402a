/* SPDX-License-Identifier: MIT */
/* See reports.h. */

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <rmq.h>

#include "expect/junit.h"
#include "expect/reports.h"
#include "tool/escape.h"
#include "tool/tool.h"

enum { NO_TAP, TAP_ALONE = -1 };	/* instead of a number */

static opt_set set_tap;

static int64_t		 tap = NO_TAP;
static const char	*file, *name;
static int64_t		 began;
static bool		 may_be_stale;	/* the file may still have an earlier run's result */

const struct opt opt_reports[] = {
	{ .help = "Reports for CI" },
	{ 0, "tap", "[N]", set_tap, &tap, "print the result as TAP, or as test N of a longer TAP stream",
	    .min = 1, .max = INT32_MAX },
	{ 0, "junit", "FILE", opt_string, &file, "write the result to FILE, as JUnit's XML", .replaces = true,
	    .is_report = true },
	{ 0, "name", "TEXT", opt_string, &name,
	    "name of the test in the report (default: exchange, keys and program)" },
	{ 0 }
};

static const char *
set_tap(const struct opt *o, char *arg)
{
	if (arg != NULL)
		return opt_number(o, arg);
	tap = TAP_ALONE;
	return NULL;
}

bool
reports_own_output(void)
{
	return tap != NO_TAP;
}

/* "orders order.new: ./place-order".  The arguments are left out, because they may be secrets. */
static char *
describe(const struct expect *what)
{
	char *text;
	size_t len;
	FILE *to = open_memstream(&text, &len);

	if (to == NULL)
		tool_out_of_memory();
	fputs(what->queue != NULL ? what->queue : what->exchange, to);
	for (size_t i = 0; i < what->keys.count; i++)
		fprintf(to, " %s", what->keys.items[i]);
	if (what->command[0] != NULL)
		fprintf(to, ": %s", what->command[0]);
	if (fclose(to) == EOF || text == NULL)
		tool_out_of_memory();
	return text;
}

static bool
write_file(const struct test_result *r)
{
	const struct junit test = { name, rmq_now() - began, r };

	if (junit_save(file, &test))
		return true;
	tool_warn("cannot write report '%s': %s", file, strerror(errno));
	return false;
}

void
reports_mark_unfinished(void)
{
	static char why[] = "the test has not ended";

	if (may_be_stale && !write_file(&(struct test_result){ .status = EX_SOFTWARE, .why = why }))
		exit(EX_CANTCREAT);
	may_be_stale = false;
}

static void
on_failure(int status, const char *text)
{
	(void)text;
	if (status != EX_USAGE)
		reports_mark_unfinished();
}

void
reports_begin(const struct expect *what)
{
	may_be_stale = file != NULL && junit_replaces(file);
	if (may_be_stale && junit_is_program(file))
		tool_usage("--junit would overwrite the program '%s'; name a file for the report", file);
	began = rmq_now();
	if (name == NULL)
		name = describe(what);
	tool_before_failure = on_failure;
}

/* Behind "#" there could be a directive.  https://testanything.org/tap-version-14-specification.html#escaping */
static void
print_name(void)
{
	char *text = escape_for(isatty(STDOUT_FILENO), name, strlen(name));

	if (text == NULL)
		tool_out_of_memory();
	for (const char *p = text; *p != '\0'; p++)
		printf(*p == '#' || *p == '\\' ? "\\%c" : "%c", *p);
	putchar('\n');
	free(text);
}

static void
print_tap(const struct test_result *r)
{
	char *why = r->why != NULL ? escape_for(false, r->why, strlen(r->why)) : NULL;

	if (tap == TAP_ALONE)
		puts("1..1");
	printf("%sok %" PRId64 " - ", r->why != NULL ? "not " : "", tap == TAP_ALONE ? 1 : tap);
	print_name();
	result_print_lines(stdout, "# ", why);
	result_print_lines(stdout, "# ", r->difference.data);
	free(why);
}

int
reports_end(const struct test_result *r)
{
	bool written = file == NULL || (may_be_stale && r->status == EX_USAGE) || write_file(r);

	may_be_stale = false;
	if (tap != NO_TAP)
		print_tap(r);
	return written || r->status != EX_OK ? r->status : EX_CANTCREAT;
}
