/* SPDX-License-Identifier: MIT */
/* See gzip.h. */

#include <dlfcn.h>

#include "follow/gzip.h"
#include "tool/tool.h"

#ifdef STATIC_LINK

const struct gzip_api *
gzip_api(void)
{
	static const struct gzip_api api = { gzdopen, gzread, gzerror, gzclose };

	return &api;
}

#else

static void *
find_symbol(void *library, const char *name)
{
	void *symbol = library != NULL ? dlsym(library, name) : NULL;

	if (symbol == NULL)
		tool_fail(EX_CONFIG, "cannot load zlib: %s", dlerror());
	return symbol;
}

const struct gzip_api *
gzip_api(void)
{
	static struct gzip_api api;
	static void *library;

	if (library != NULL)
		return &api;
	if ((library = dlopen(ZLIB_NAME, RTLD_NOW | RTLD_LOCAL)) == NULL)
		library = dlopen(ZLIB_PATH, RTLD_NOW | RTLD_LOCAL);
	api.open = find_symbol(library, "gzdopen");
	api.read = find_symbol(library, "gzread");
	api.error = find_symbol(library, "gzerror");
	api.close = find_symbol(library, "gzclose");
	return &api;
}

#endif
