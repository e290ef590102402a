/* SPDX-License-Identifier: MIT */
/* advice - names a backup that stays, and says how to bring its messages back */
#ifndef BACKUP_ADVICE_H
#define BACKUP_ADVICE_H

#include "backup/backup.h"

/* `options' are those that chose the broker. */
void	backup_advise_discarded(const struct backup *b, const char *options);

struct backup_unsent {
	const char	*file;		/* the pipe's name on the command line, or NULL */
	const char	*first_step;	/* what the user must do first, such as "repair it, and then "; or "" */
};
void	backup_advise_unsent(const struct backup *b, struct backup_unsent input);

struct backup_rescued {
	size_t	 messages;
	bool	 mixed;		/* some are from another queue than the backup's subject */
	bool	 took;		/* the run has removed messages itself */
};
void	backup_advise_rescued(const struct backup *b, struct backup_rescued contents);

#endif
