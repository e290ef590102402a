/* SPDX-License-Identifier: MIT */
/* rmq - list the programs, execute one, or open its manual page */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "tool/catalog.h"
#include "tool/installed.h"
#include "tool/tool.h"

enum { CANNOT_EXECUTE = 126, NOT_FOUND = 127 };

static const char *argv0;

/* The program replaces this process, and calls itself "rmq send" in its messages. */
static _Noreturn void
execute(char *argv[])
{
	static char name[64];
	const char *path = installed_program(argv0, catalog_find(argv[0]));

	snprintf(name, sizeof name, "rmq %s", argv[0]);
	argv[0] = name;
	execv(path, argv);
	tool_fail(errno == ENOENT ? NOT_FOUND : CANNOT_EXECUTE, "cannot run %s: %s", path, strerror(errno));
}

static _Noreturn void
unknown(const char *word, bool is_page)
{
	const char *kind = is_page ? "manual page" : "program";
	char near[128];

	if (catalog_hint(word) != NULL)
		tool_usage("there is no %s '%s'; use %s", kind, word, catalog_hint(word));
	if (catalog_suggest(word, is_page, near, sizeof near))
		tool_usage("there is no %s '%s', did you mean %s?", kind, word, near);
	tool_usage("there is no %s '%s'", kind, word);
}

/* Checked before parsing, which would complain of the options of a misspelled program instead of its name. */
static void
check_own_option(const char *word)
{
	if (word[0] != '-')
		unknown(word, false);
	if (!tool_is_standard_option(word))
		tool_usage("the name of a program goes first, before all options");
}

/* Without man(1) or the page, as in a container, a program's --help=all is printed. */
static _Noreturn void
show_page(char *name)
{
	static char all[] = "--help=all";
	const char *program = catalog_find(name);
	const char *page = installed_page(argv0, program != NULL ? program : catalog_page(name));

	if (page != NULL)
		execlp("man", "man", page, (char *)NULL);
	if (program != NULL)
		execute((char *[]){ name, all, NULL });
	if (page != NULL)
		tool_fail(NOT_FOUND, "cannot run man: %s", strerror(errno));
	unknown(name, true);
}

int
main(int argc, char *argv[])
{
	static char help[] = "--help";
	static struct tool tool = {
		.name = "rmq",
		.operands = "PROGRAM [argument ...]",
		.name_operands = true,
		.examples = { "@ send -q orders 'order 17'", "@ help [PROGRAM | TOPIC]" },
	};
	char *overview[] = { argv[0], help, NULL };
	bool is_help = argc > 1 && strcmp(argv[1], "help") == 0;

	argv0 = argv[0];
	tool_set_name(tool.name);
	if (argc > 1 && catalog_find(argv[1]) != NULL)
		execute(argv + 1);
	if (argc > 1 && !is_help)
		check_own_option(argv[1]);
	else if (argc <= 2) {
		argc = 2;
		argv = overview;
	}
	tool.about = catalog_overview(is_help);
	tool.commands = catalog_completions(is_help);
	tool_start(&tool, &argc, &argv);
	if (argc < 2)
		tool_usage("needs the name of a program");
	show_page(argv[1]);
}
