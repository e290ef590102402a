/* SPDX-License-Identifier: MIT */
/* logfile - reads a plain or gzip-compressed file at offsets of its uncompressed content */
#ifndef LOGFILE_H
#define LOGFILE_H

#include <sys/types.h>
#include <sys/stat.h>

#include <stdbool.h>
#include <stdint.h>

#define NS_PER_SECOND INT64_C(1000000000)

struct file_info {
	uint64_t	 device, inode;
	uint64_t	 size;		/* of an open gzip file: what its trailer says, which is modulo 2^32 */
	int64_t		 mtime_ns, ctime_ns;
	bool		 deleted;
};

/*
 * Zeroed, it is closed.  A parked file counts as open but has no descriptor: each operation opens it by name, and fails
 * with ESTALE if the name is no longer that of the file.
 */
struct logfile {
	bool		 open, compressed;
	int		 fd;		/* -1 while it is parked */
	char		*parked_path;	/* NULL unless it is parked */
	struct file_info info;
	struct gzFile_s	*stream;	/* NULL until it is needed */
	uint64_t	 stream_offset;
	bool		 verified;	/* by logfile_verify() */
	int		 stream_error;	/* zlib's code; reported after the data that precedes it */
};

struct file_info logfile_info(const struct stat *st);
bool	logfile_same_inode(const struct file_info *a, const struct file_info *b);
int	logfile_compare_inodes(const struct file_info *a, const struct file_info *b);	/* for sorting */

bool	logfile_open(struct logfile *file, const char *path);	/* as a plain file; false: errno tells why */
/* These leave the file as it is if they fail. */
void	logfile_park(struct logfile *file, const char *path);
void	logfile_unpark(struct logfile *file);
/* Sets .compressed by the first bytes.  false: errno tells why, ENOTSUP for a compressor other than gzip. */
bool	logfile_detect_format(struct logfile *file);
int64_t	logfile_birth_ns(const struct logfile *file);	/* differs if an inode is reused; 0: unknown */
bool	logfile_stat(struct logfile *file);	/* updates .info; false: errno tells why */
/*
 * As pread(2); EBADMSG if the compressed data is damaged.  In a compressed file, reading backwards starts to
 * decompress from its beginning.
 */
ssize_t	logfile_read(struct logfile *file, void *buffer, size_t len, uint64_t offset);
/* The same, but fails with EAGAIN after a few milliseconds of decompressing up to the offset; the next call resumes. */
ssize_t	logfile_try_read(struct logfile *file, void *buffer, size_t len, uint64_t offset);
/* Checks a compressed file's checksums, in steps like logfile_try_read().  A truncated file passes. */
bool	logfile_verify(struct logfile *file);
/* Of a plain file, which may have gigabytes, only the last MiB is compared. */
bool	logfile_is_prefix(struct logfile *part, struct logfile *whole, uint64_t from);
void	logfile_end_stream(struct logfile *file);	/* frees zlib's memory until the next read */
void	logfile_close(struct logfile *file);
bool	logfile_is_future(int64_t time_ns);

#endif
