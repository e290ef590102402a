/* SPDX-License-Identifier: MIT */
/*
 * spool - send messages that were kept while no broker took them
 *
 * The first operand is a command, the second the folder that a sender was
 * given by --spool.  Only flush needs a broker.
 */
#include <stdio.h>
#include <string.h>

#include "connect/connect.h"
#include "connect/read_only.h"
#include "spool/spool.h"
#include "tool/tool.h"

static const struct command {
	const char	*name;
	int		 least, most;	/* operands */
	int		(*run)(const char *dir, const char *id);
	bool		 only_looks;		/* so --read-only allows it */
} commands[] = {
	{ "flush", 1, 1, spool_flush },
	{ "status", 1, 1, spool_status, .only_looks = true },
	{ "retry", 1, 2, spool_retry },
	{ "drop", 2, 2, spool_drop },
};

static const struct tool tool = {
	.name = "spool",
	.about = "send messages that were kept while no broker took them\n"
	    "\n  flush DIR         send the waiting messages"
	    "\n  status DIR        count waiting messages, and list failed ones"
	    "\n  retry DIR [ID]    put failed messages back for the next flush"
	    "\n  drop DIR ID       remove a message",
	.operands = "COMMAND DIR [ID]",
	.name_operands = true,
	.groups = { spool_options, opt_connect },
	.examples = { "@ flush outgoing", "@ status outgoing" },
	.commands = "flush\tsend the waiting messages\nstatus\tcount waiting messages, and list failed ones\n"
	    "retry\tput failed messages back for the next flush\ndrop\tremove a message\n",
};

static const struct command *
find(const char *name)
{
	for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++)
		if (strcmp(commands[i].name, name) == 0)
			return &commands[i];
	return NULL;
}

/* Options before the command are those that help. */
[[noreturn]] static void
no_command(int argc, char *argv[])
{
	tool_start(&tool, &argc, &argv);
	if (argc > 0 && find(argv[0]) == NULL)
		tool_usage("there is no command '%s': use flush, status, retry or drop", argv[0]);
	tool_usage("needs a command before all options: flush, status, retry or drop");
}

/* The command is a part of the name: "spool flush: cannot ..." */
int
main(int argc, char *argv[])
{
	const struct command *c;
	static char name[256];

	opt_move_operand_first(opt_connect, argc, argv);
	if (argc < 2 || (c = find(argv[1])) == NULL)
		no_command(argc, argv);
	snprintf(name, sizeof name, "%s %s", argv[0], c->name);
	argc--;
	*++argv = name;
	tool_start(&tool, &argc, &argv);
	if (argc < c->least)
		tool_usage(c->least == 1 ? "needs the spool's directory" :
		    "needs the spool's directory and a message ID");
	if (argc > c->most)
		tool_usage("unexpected operand '%s'", argv[c->most]);
	read_only_allow(c->only_looks);
	read_only_enforce();	/* for the command line; only a flush reads the configuration */
	return tool_end(c->run(argv[0], argc > 1 ? argv[1] : NULL));
}
