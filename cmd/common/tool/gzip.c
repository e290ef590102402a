/* SPDX-License-Identifier: MIT */
/* See gzip.h. */

#include <dlfcn.h>

#include "tool/gzip.h"
#include "tool/tool.h"

enum {
	DETECT_HEADER = 32,	/* added to the window bits, it makes zlib accept both gzip and zlib headers */
	BLOCK = 16 * 1024
};

#ifdef STATIC_LINK

static const struct gzip_api *
load(void)
{
	static const struct gzip_api api = { gzdopen, gzread, gzerror, gzclose, crc32, inflateInit2_, inflate,
	    inflateReset, inflateEnd };

	return &api;
}

const struct gzip_api *
gzip_api(void)
{
	return load();
}

#else

/* Loads zlib on the first call.  Returns NULL on failure, for which dlerror() has the reason. */
static const struct gzip_api *
load(void)
{
	static struct gzip_api api;
	static void *library;
	bool complete;

	if (api.inflate_end != NULL)
		return &api;
	if (library == NULL && (library = dlopen(ZLIB_NAME, RTLD_NOW | RTLD_LOCAL)) == NULL &&
	    (library = dlopen(ZLIB_PATH, RTLD_NOW | RTLD_LOCAL)) == NULL)
		return NULL;
	complete = (api.open = dlsym(library, "gzdopen")) != NULL && (api.read = dlsym(library, "gzread")) != NULL &&
	    (api.error = dlsym(library, "gzerror")) != NULL && (api.close = dlsym(library, "gzclose")) != NULL &&
	    (api.crc = dlsym(library, "crc32")) != NULL &&
	    (api.inflate_init = dlsym(library, "inflateInit2_")) != NULL &&
	    (api.inflate = dlsym(library, "inflate")) != NULL &&
	    (api.inflate_reset = dlsym(library, "inflateReset")) != NULL &&
	    (api.inflate_end = dlsym(library, "inflateEnd")) != NULL;
	return complete ? &api : NULL;
}

const struct gzip_api *
gzip_api(void)
{
	const struct gzip_api *api = load();

	if (api == NULL)
		tool_fail(EX_CONFIG, "cannot load zlib: %s", dlerror());
	return api;
}

#endif

/* A gzip file may be several concatenated members: https://www.rfc-editor.org/rfc/rfc1952#section-2.2 */
static enum gzip_result
inflate_members(const struct gzip_api *api, z_stream *stream, size_t limit, struct rmq_buffer *plain)
{
	unsigned char block[BLOCK];
	int code;

	do {
		stream->next_out = block;
		stream->avail_out = sizeof block;
		code = api->inflate(stream, Z_NO_FLUSH);
		if (sizeof block - stream->avail_out > limit - plain->len)
			return GZIP_TOO_LARGE;
		if (code == Z_MEM_ERROR || !rmq_buffer_add(plain, block, sizeof block - stream->avail_out))
			return GZIP_NO_MEMORY;
		if (code == Z_STREAM_END && stream->avail_in > 0)
			code = api->inflate_reset(stream);
	} while (code == Z_OK);
	return code == Z_STREAM_END ? GZIP_OK : GZIP_DAMAGED;
}

enum gzip_result
gzip_decode(struct rmq_bytes data, size_t limit, struct rmq_buffer *plain)
{
	z_stream stream = { .next_in = data.data, .avail_in = (uInt)data.len };
	const struct gzip_api *api = load();
	enum gzip_result result;
	int code;

	if (api == NULL)
		return GZIP_NO_LIBRARY;
	if ((code = api->inflate_init(&stream, MAX_WBITS + DETECT_HEADER, ZLIB_VERSION, (int)sizeof stream)) != Z_OK)
		return code == Z_MEM_ERROR ? GZIP_NO_MEMORY : GZIP_NO_LIBRARY;
	result = inflate_members(api, &stream, limit, plain);
	api->inflate_end(&stream);
	return result;
}
