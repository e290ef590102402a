/* SPDX-License-Identifier: MIT */
/* See help.h. */

#include <stdio.h>
#include <string.h>

#include "tool/help.h"
#include "tool/installed.h"

/* Those of all programs; rmq-tools(7) has what they mean in full. */
static const char statuses[] = "\nExit status:\n"
    "  0         done\n"
    "  1         fewer messages than asked for, or a request failed\n"
    "  64        wrong options or operands\n"
    "  65        an input record is invalid or refused\n"
    "  66        the input file cannot be opened\n"
    "  67        no such queue or exchange, or no queue takes the message\n"
    "  68        unknown host name\n"
    "  69        no connection to the broker; no message is in doubt\n"
    "  70        a command's status means that its worker stops\n"
    "  71        out of memory, processes or descriptors\n"
    "  73        an output file cannot be created\n"
    "  74        reading or writing failed\n"
    "  75        unconfirmed: trying again may make duplicates\n"
    "  76        AMQP or TLS error\n"
    "  77        login or permission refused\n"
    "  78        wrong configuration, or a declaration that differs\n"
    "  126, 127  the command cannot be run, or is not found\n"
    "  128+N     ended by signal N\n";

static void
print_usage(const struct self *self)
{
	const char *operands = self->tool->operands, *about = self->tool->about;

	if (self->alias != NULL && self->alias->operands != NULL)
		operands = self->alias->operands;
	if (self->alias != NULL && self->alias->about != NULL)
		about = self->alias->about;
	printf("usage: %s [option ...]%s%s\n", self->name, operands != NULL ? " " : "",
	    operands != NULL ? operands : "");
	printf("%s\n", about);
}

static void
print_aliases(const struct tool *tool)
{
	const struct alias *a;
	const char *const *arg;

	for (a = tool->aliases; a->name != NULL; a++) {
		printf("%s" PROGRAM_PREFIX "%s means " PROGRAM_PREFIX "%s", a == tool->aliases ? "\n" : "",
		    a->name, tool->name);
		for (arg = a->args; *arg != NULL; arg++)
			printf(" %s", *arg);
		printf("\n");
	}
}

void
help_all(const struct self *self)
{
	print_usage(self);
	opt_help(self->groups, stdout);
	fputs(statuses, stdout);
	print_aliases(self->tool);
}

/* "@" is the name that the program was called by. */
static void
print_example(const struct self *self, const char *text)
{
	printf("  ");
	for (; *text != '\0'; text++)
		if (*text == '@')
			printf("%s", self->name);
		else
			putchar(*text);
	putchar('\n');
}

static void
print_examples(const struct self *self)
{
	const char *own[] = { self->alias != NULL ? self->alias->example : NULL, NULL };
	const char *const *e = own[0] != NULL ? own : self->tool->examples;

	if (*e != NULL)
		printf("\nexamples:\n");
	for (; *e != NULL; e++)
		print_example(self, *e);
}

void
help_brief(const struct self *self)
{
	bool through_rmq = strcmp(self->name, "rmq") == 0 || strncmp(self->name, "rmq ", 4) == 0;
	const char *const *names = self->tool->brief_names;

	if (self->alias != NULL && self->alias->brief_names != NULL)
		names = self->alias->brief_names;
	print_usage(self);
	if (self->tool->groups[0] != NULL)
		printf("\n");
	if (names != NULL)
		opt_help_named(self->groups, names, stdout);
	else
		opt_brief(self->tool->brief != NULL ? self->tool->brief : self->groups, stdout);
	print_examples(self);
	printf("\n--help=all lists all options; %s%s%s tells the rest\n", through_rmq ? "rmq help " : "man ",
	    through_rmq ? "" : installed_prefix(self->tool->name), self->tool->name);
}
