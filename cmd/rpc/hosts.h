/* SPDX-License-Identifier: MIT */
/* hosts - the servers that rpc-call --from awaits, and which of them have replied */
#ifndef RPC_HOSTS_H
#define RPC_HOSTS_H

#include "tool/opt.h"

#define HOSTS_HEADER "host"	/* of a reply; it names the server */

struct hosts {
	struct host {
		const char	*name;
		bool		 replied;
	} *items;
	size_t	 count;
};

opt_set	hosts_add;	/* struct hosts: adds names that commas, blanks or line ends separate */
void	hosts_sort(struct hosts *hosts);	/* and removes repeated names; call it before hosts_find() */
struct host *hosts_find(const struct hosts *hosts, const char *name);	/* NULL if the name is not listed, or NULL */

#endif
