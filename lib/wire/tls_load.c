/* SPDX-License-Identifier: MIT */
/*
 * Where TLS comes from: a module, or this very program.
 *
 * The module is looked for from the program's own place (TLS_MODULE), so that
 * a tree can be moved, and then where it was to be installed.
 */
#ifdef TLS_MODULE
#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#endif

#include "base/error.h"
#include "wire/tls.h"

#ifdef TLS_MODULE
static bool
find_beside_program(char path[static PATH_MAX + sizeof TLS_MODULE])
{
	ssize_t len = readlink("/proc/self/exe", path, PATH_MAX);
	char *slash;

	if (len <= 0 || len == PATH_MAX)
		return false;
	path[len] = '\0';
	if ((slash = strrchr(path, '/')) == NULL)
		return false;
	memcpy(slash + 1, TLS_MODULE, sizeof TLS_MODULE);
	return access(path, F_OK) == 0;
}

const struct tls_api *
rmq_tls_load(struct rmq_error *e)
{
	static const struct tls_api *api;
	char path[PATH_MAX + sizeof TLS_MODULE];
	void *module;

	if (api != NULL)
		return api;
	module = dlopen(find_beside_program(path) ? path : TLS_MODULE_INSTALLED, RTLD_NOW | RTLD_LOCAL);
	if (module == NULL || (api = dlsym(module, "rmq_tls_api")) == NULL)
		rmq_fail(e, RMQ_CONFIG, 0, "cannot load TLS: %s", dlerror());
	return api;
}
#else
const struct tls_api *
rmq_tls_load(struct rmq_error *e)
{
	(void)e;
	return &rmq_tls_api;
}
#endif
