/* SPDX-License-Identifier: MIT */
/* gzip - the functions of zlib that read a compressed file, loaded on first use */
#ifndef GZIP_H
#define GZIP_H

#include <zlib.h>

struct gzip_api {
	gzFile		 (*open)(int fd, const char *mode);
	int		 (*read)(gzFile stream, void *buffer, unsigned len);
	const char	*(*error)(gzFile stream, int *code);
	int		 (*close)(gzFile stream);
};

/* Exits 78 with a message if zlib cannot be loaded. */
const struct gzip_api *gzip_api(void);

#endif
