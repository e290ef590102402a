/* SPDX-License-Identifier: MIT */
/* See compression.h. */

#include <string.h>

#include "tool/compression.h"

#define GZIP_MAGIC "\037\213"
#define PROBLEM(format, command) "it is compressed with " format "; unpack it with '" command "'"

enum { TAR_MAGIC_AT = 257, TAR_MAGIC_LEN = COMPRESSION_SIGNATURE_MAX - TAR_MAGIC_AT };

/* In a signature, # stands for a digit.  None has a newline, so a whole first line is enough to decide. */
static const struct format {
	const char *signature, *problem;
} formats[] = {
	{ GZIP_MAGIC "\010",	PROBLEM("gzip", "gzip -dc") },
	{ "\3757zXZ",		PROBLEM("xz", "xz -dc") },
	{ "\050\265\057\375",	PROBLEM("zstd", "zstd -dc") },
	{ "P*M\030",		PROBLEM("zstd", "zstd -dc") },		/* the skippable frame of pzstd */
	{ "\004\"M\030",	PROBLEM("lz4", "lz4 -dc") },
	{ "\002!L\030",		PROBLEM("lz4", "lz4 -dc") },		/* the legacy format of lz4 -l */
	{ "BZh#1AY&SY",		PROBLEM("bzip2", "bzip2 -dc") },
	{ "BZh#\027rE8P\220",	PROBLEM("bzip2", "bzip2 -dc") },	/* of an empty file */
	{ "PK\003\004",		PROBLEM("zip", "unzip -p ARCHIVE MEMBER") },
	{ "\037\235",		PROBLEM("compress(1)", "gzip -dc") },
	{ "LZIP\001",		PROBLEM("lzip", "lzip -dc") },
	{ "\211LZO",		PROBLEM("lzop", "lzop -dc") },
};

static bool
has_signature(const char *data, size_t len, const char *signature)
{
	if (len < strlen(signature))
		return false;
	for (; *signature != '\0'; signature++, data++)
		if (*signature == '#' ? *data < '0' || *data > '9' : *data != *signature)
			return false;
	return true;
}

/* The magic and version of POSIX, or those of GNU.  Each has a NUL, unlike a text with "mustard" in that place. */
static bool
is_tar(const char *data, size_t len)
{
	return len >= COMPRESSION_SIGNATURE_MAX && (memcmp(data + TAR_MAGIC_AT, "ustar\0" "00", TAR_MAGIC_LEN) == 0 ||
	    memcmp(data + TAR_MAGIC_AT, "ustar  \0", TAR_MAGIC_LEN) == 0);
}

const char *
compression_problem(const void *start, size_t len)
{
	for (size_t i = 0; i < sizeof formats / sizeof formats[0]; i++)
		if (has_signature(start, len, formats[i].signature))
			return formats[i].problem;
	return is_tar(start, len) ? "it is a tar archive; unpack it with 'tar -xO'" : NULL;
}

bool
compression_has_gzip_magic(const void *start, size_t len)
{
	return has_signature(start, len, GZIP_MAGIC);
}
