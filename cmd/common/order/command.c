/* SPDX-License-Identifier: MIT */
/* See command.h. */
#include <stdio.h>
#include <string.h>

#include "connect/connect.h"
#include "connect/read_only.h"
#include "message/name.h"
#include "order/command.h"
#include "order/order.h"
#include "tool/spelling.h"
#include "tool/tool.h"

enum { COLUMN = 29 };

#define BACKUP	"receive -q QUEUE --peek --until-empty -J > FILE"
#define RESTORE	"send -J --restore -q QUEUE -f FILE"

/* Words of other tools, and what to do here: a command of ours, if the program has it, or another program. */
static const struct {
	const char	*word, *command, *program;
} elsewhere[] = {
	{ "create", "declare", NULL },
	{ "add", "declare", NULL },
	{ "rm", "delete", NULL },
	{ "remove", "delete", NULL },
	{ "clear", "purge", NULL },
	{ "empty", "purge", NULL },
	{ "show", "stat", NULL },
	{ "info", "list", NULL },
	{ "consumers", "info", NULL },
	{ "bindings", "info", NULL },
	{ "bindings", "list", NULL },
	{ "describe", "info", NULL },
	{ "describe", "list", NULL },
	{ "status", "stat", NULL },
	{ "depth", NULL, "queue stat" },
	{ "get", NULL, "receive" },
	{ "peek", NULL, "receive --peek -q QUEUE, with --long for headers and errors" },
	{ "dump", NULL, BACKUP },
	{ "export", NULL, BACKUP },
	{ "backup", NULL, BACKUP },
	{ "restore", NULL, RESTORE },
	{ "import", NULL, RESTORE },
	{ "requeue", NULL, "move --to-origin QUEUE" },
	{ "replay", NULL, "move --to-origin QUEUE" },
	{ "redrive", NULL, "move --to-origin QUEUE" },
	{ "publish", NULL, "send, or send --exchange" },
	{ "move", NULL, "move, a program of its own" },
};

static const struct opt usual_time[] = {
	ORDER_TIME_OPTIONS("time limit (default: 10)")
};

static const struct command *
find(const struct commands *commands, const char *name)
{
	const struct command *c;

	for (c = commands->all; c->name != NULL; c++)
		if (strcmp(c->name, name) == 0 || (c->synonym != NULL && strcmp(c->synonym, name) == 0))
			return c;
	return NULL;
}

/* What --help says first: the program, then a line for each command. */
static const char *
overview(const struct commands *commands)
{
	static char text[1024];
	const struct command *c;

	snprintf(text, sizeof text, "%s\n", commands->about);
	for (c = commands->all; c->name != NULL; c++) {
		size_t len = strlen(text), width = strlen(c->name) + strlen(c->operands);

		snprintf(text + len, sizeof text - len, "\n  %s %s%*s%s", c->name, c->operands,
		    width < COLUMN ? (int)(COLUMN - width) : 1, "", c->about);
	}
	return text;
}

static const char *
for_shells(const struct commands *commands)
{
	static char text[1024];
	const struct command *c;

	for (c = commands->all; c->name != NULL; c++) {
		size_t len = strlen(text);

		snprintf(text + len, sizeof text - len, "%s\t%s\n", c->name, c->about);
	}
	return text;
}

/* Commands that have the same options stand beside each other. */
static void
collect_options(const struct commands *commands, struct tool *tool)
{
	const struct command *c;
	const struct opt *last = NULL, **groups = tool->groups;

	for (c = commands->all; c->name != NULL; c++)
		if (c->options != NULL && c->options != last)
			*groups++ = last = c->options;
	tool->brief = groups;	/* each command's --help has its own */
	*groups++ = commands->time_options != NULL ? commands->time_options : usual_time;
	*groups = opt_connect;
}

/* "declare, bind or delete" */
[[noreturn]] static void
needs_command(const struct commands *commands)
{
	char text[256] = "";
	const struct command *c;

	for (c = commands->all; c->name != NULL; c++) {
		strlcat(text, c == commands->all ? "" : c[1].name != NULL ? ", " : " or ", sizeof text);
		strlcat(text, c->name, sizeof text);
	}
	tool_usage("needs a command: %s", text);
}

/* What to use for a word of other tools; NULL: nothing is known. */
static const char *
ours(const struct commands *commands, const char *word)
{
	for (size_t i = 0; i < sizeof elsewhere / sizeof *elsewhere; i++) {
		if (strcmp(elsewhere[i].word, word) != 0)
			continue;
		if (elsewhere[i].program != NULL)
			return elsewhere[i].program;
		if (find(commands, elsewhere[i].command) != NULL)
			return elsewhere[i].command;
	}
	return NULL;
}

[[noreturn]] static void
unknown(const struct commands *commands, const char *word)
{
	const char *use = ours(commands, word);
	const char *names[COMMANDS];
	char near[128];
	size_t n;

	if (use != NULL)
		tool_usage("there is no command '%s': use %s", word, use);
	for (n = 0; commands->all[n].name != NULL; n++)
		names[n] = commands->all[n].name;
	if (spelling_near(word, names, n, near, sizeof near))
		tool_usage("there is no command '%s', did you mean %s?", word, near);
	tool_usage("there is no command '%s'", word);
}

/* Options before the command are those that help. */
[[noreturn]] static void
no_command(const struct commands *commands, int argc, char **argv)
{
	static struct tool tool = { .operands = "COMMAND [operand ...]" };

	tool.name = commands->program;
	tool.about = overview(commands);
	tool.commands = for_shells(commands);
	memcpy(tool.examples, commands->examples, sizeof tool.examples);
	collect_options(commands, &tool);
	tool_start(&tool, &argc, &argv);
	if (argc == 0)
		needs_command(commands);
	if (find(commands, argv[0]) != NULL)
		tool_usage("the command %s goes first, before all options", argv[0]);
	unknown(commands, argv[0]);
}

/* rabbitmqadmin takes KEY=VALUE operands.  Such a name is legal, so it is used as it is. */
static void
warn_of_assignment(const char *operand)
{
	static const char *const keys[] = {
		"name=", "queue=", "exchange=", "source=", "destination=", "destination_type=", "routing_key=", NULL
	};

	for (const char *const *key = keys; *key != NULL; key++)
		if (strncmp(operand, *key, strlen(*key)) == 0)
			tool_warn("warning: all of '%s' is taken as the name; unlike rabbitmqadmin, this command "
			    "needs no '%s'", operand, *key);
}

int
command_run(const struct commands *commands, int argc, char **argv)
{
	static const struct opt none[] = { { 0 } };
	static char name[256];
	const struct command *c;
	struct tool tool = { .name = commands->program, .name_operands = true };

	opt_move_operand_first(opt_connect, argc, argv);
	if (argc < 2 || (c = find(commands, argv[1])) == NULL)
		no_command(commands, argc, argv);
	tool.subcommand = c->name;
	tool.about = c->about;
	tool.operands = c->operands;
	tool.examples[0] = c->example;
	tool.groups[0] = c->options != NULL ? c->options : none;
	tool.groups[1] = c->time_options != NULL ? c->time_options : usual_time;
	tool.groups[2] = opt_connect;
	argc--;
	snprintf(name, sizeof name, "%s %s", argv[0], c->name);
	*++argv = name;
	tool_start(&tool, &argc, &argv);
	if (argc < c->least)
		tool_usage("needs %s", c->operands);
	if (argc > c->most)
		tool_usage("unexpected operand '%s'", argv[c->most]);
	for (int i = 0; i < argc; i++) {
		if (i < c->stripped)
			name_warn_stripped(argv[i]);
		name_check("name", argv[i]);
	}
	if (argc > 0)
		warn_of_assignment(argv[0]);
	read_only_allow(c->only_looks);
	return c->run(argv);
}
