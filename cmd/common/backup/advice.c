/* SPDX-License-Identifier: MIT */
/* See backup/advice.h. */
#include <stdio.h>
#include <string.h>

#include "backup/advice.h"
#include "connect/connect.h"
#include "connect/read_only.h"
#include "connect/urls.h"
#include "tool/cmdline.h"
#include "tool/plural.h"
#include "tool/tool.h"

#define RESTORE "-J --restore -f %s"
#define SAVED_INPUT "saved %s undelivered input in '%s'%s; to send it, %s"

static const char *
remark(const struct backup *b)
{
	return backup_folder_is_temporary(b->folder) ? " (in a temporary folder, so move it soon)" : "";
}

/* A variable may name another virtual host where the command is pasted, so the command names its own. */
void
backup_advise_discarded(const struct backup *b, const char *options)
{
	const struct connect_state *connection = connect_state();
	const char *variable = connect_chosen_variable();
	char vhost[1100] = "";

	if (variable != NULL && connection->overrides->vhost == NULL)
		snprintf(vhost, sizeof vhost, " --vhost %s", cmdline_word(connection->urls->uris[0].vhost));
	tool_warn("saved a backup%s; to undo the discard, run%s%s: rmq send%s%s " RESTORE, remark(b),
	    variable != NULL ? " with the same $" : "", variable != NULL ? variable : "", options, vhost,
	    cmdline_word(b->path));
}

/* The backup is given as a file and not through a pipe, so that a second failure makes no second backup. */
void
backup_advise_unsent(const struct backup *b, struct backup_unsent input)
{
	const char *what = backup_has_failed(b) ? "only a part of the" : "the", *path = cmdline_word(b->path);

	if (b->is_damaged)
		tool_warn("'%s'%s may be damaged, so check it before you send it", b->path, remark(b));
	else if (input.file != NULL && strcmp(input.file, "-") != 0)
		tool_warn(SAVED_INPUT "repeat the command with this in place of '%s': %s", what, b->path, remark(b),
		    input.first_step, input.file, path);
	else
		tool_warn(SAVED_INPUT "repeat the command without its pipe, and add: < %s", what, b->path, remark(b),
		    input.first_step, path);
}

/*
 * The check only counts, because another look could drop further messages.  The restore does not repeat this run's
 * login, which is often one that may not publish.
 */
void
backup_advise_rescued(const struct backup *b, struct backup_rescued contents)
{
	tool_warn("saved a backup of %zu message%s in '%s'%s; the queue may still have %s, so first check whether it "
	    "is shorter than %s%s%s: queue stat %s", contents.messages, plural(contents.messages), b->path, remark(b),
	    contents.messages == 1 ? "it" : "them",
	    contents.took ? "the messages that this run took can explain" : "before",
	    contents.mixed ? ", and then the other queues" : "", connect_same_options(ADVISED_HERE),
	    cmdline_word(b->subject));
	tool_warn("to send the whole backup again, connect to the same virtual host with a login that may publish "
	    "to amq.default, and run: send %s" RESTORE, read_only_option ? "--read-only=no " : "",
	    cmdline_word(b->path));
}
