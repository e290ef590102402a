/* SPDX-License-Identifier: MIT */
/* logfile - reads a plain or gzip-compressed file at offsets of its uncompressed content */
#ifndef LOGFILE_H
#define LOGFILE_H

#include <sys/types.h>
#include <sys/stat.h>

#include <stdint.h>

#define NS_PER_SECOND INT64_C(1000000000)

struct file_info {
	uint64_t	 device, inode;
	uint64_t	 size;		/* for an open gzip file, the uncompressed size modulo 2^32 */
	int64_t		 mtime_ns, ctime_ns;
	bool		 deleted;
};

/*
 * A zeroed structure is a closed file.  After logfile_drop_fd() a file counts as open but has no descriptor: each
 * operation opens it by name, and fails with ESTALE if that name now belongs to another file.
 */
struct logfile {
	bool		 open, compressed;
	int		 fd;		/* -1 between logfile_drop_fd() and logfile_regain_fd() */
	char		*reopen_path;	/* the name to open while there is no descriptor; otherwise NULL */
	struct file_info info;
	struct gzip_stream *stream;	/* NULL until compressed data is read */
	uint64_t	 stream_offset;
	bool		 verified;	/* logfile_verify() has accepted the gzip checksums */
	bool		 has_extra_bytes;	/* a read has found other bytes after the gzip data */
};

struct file_info logfile_info(const struct stat *st);
bool	logfile_same_inode(const struct file_info *a, const struct file_info *b);
int	logfile_compare_inodes(const struct file_info *a, const struct file_info *b);	/* a qsort-style order */

/* Opens the file as uncompressed; see logfile_detect_format().  Returns false and sets errno on failure. */
bool	logfile_open(struct logfile *file, const char *path);
/* These close the descriptor, to stay within the process's limit, and open it again.  A failure changes nothing. */
void	logfile_drop_fd(struct logfile *file, const char *path);
void	logfile_regain_fd(struct logfile *file);
/* Sets .compressed from the file's magic bytes.  False: errno is set, to ENOTSUP for compression other than gzip. */
bool	logfile_detect_format(struct logfile *file);
/* Returns the file's creation time, which reveals a reused inode number; 0 if it is unknown. */
int64_t	logfile_birth_ns(const struct logfile *file);
bool	logfile_stat(struct logfile *file);	/* updates .info; returns false and sets errno on failure */
void	logfile_sync(const struct logfile *file);	/* ignores a failure, which the file's writer must report */
/*
 * Reads like pread(2), and fails with EBADMSG if compressed data is damaged.  In a compressed file, a read at an
 * earlier offset decompresses again from the beginning.
 */
ssize_t	logfile_read(struct logfile *file, void *buffer, size_t len, uint64_t offset);
/*
 * Like logfile_read(), but fails with EAGAIN if decompressing up to the offset takes more than a few milliseconds.  The
 * next call continues from there.
 */
ssize_t	logfile_try_read(struct logfile *file, void *buffer, size_t len, uint64_t offset);
/* Checks a gzip file's checksums; fails with EAGAIN until enough calls have covered it.  A truncated file passes. */
bool	logfile_verify(struct logfile *file);
/*
 * Whether `whole' begins with the content of `part', ignoring the bytes before `from'.  If `part' is uncompressed, only
 * its last MiB is compared, since it may have gigabytes.
 */
bool	logfile_is_prefix(struct logfile *part, struct logfile *whole, uint64_t from);
void	logfile_end_stream(struct logfile *file);	/* frees zlib's memory until the next read */
void	logfile_close(struct logfile *file);
bool	logfile_is_future(int64_t time_ns);

#endif
