/* SPDX-License-Identifier: MIT */
/* For LD_PRELOAD: the name "N.slow.invalid" resolves to 127.0.0.1 after N seconds. */
#include <dlfcn.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int
getaddrinfo(const char *name, const char *service, const struct addrinfo *req, struct addrinfo **pai)
{
	int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **);
	void *address = dlsym(RTLD_NEXT, "getaddrinfo");
	struct addrinfo hints = *req;

	memcpy(&real, &address, sizeof real);
	if (strstr(name, ".slow.invalid") == NULL || (hints.ai_flags & AI_NUMERICHOST) != 0)
		return real(name, service, req, pai);
	sleep((unsigned)strtoul(name, NULL, 10));
	hints.ai_flags &= ~AI_ADDRCONFIG;
	return real("127.0.0.1", service, &hints, pai);
}
