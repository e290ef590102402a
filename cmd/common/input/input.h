/* SPDX-License-Identifier: MIT */
/*
 * input - messages out of a descriptor
 *
 * Bytes are read in large pieces and cut at a delimiter, or kept whole until
 * the end.  A record borrows its bytes: they stay until the next input_read().
 * NUL bytes (but see .skips_nuls), carriage returns and records of any length
 * are left as they are; a last record needs no delimiter.  JSON that has a
 * newline for its delimiter is cut where each object ends: see splitter.h.  With
 * .firstline, a record has one or more lines: see multiline.h.
 *
 *	while ((what = input_next(&in, &record)) == INPUT_RECORD)
 *		...
 *	if (what == INPUT_MORE)
 *		poll() for in.fd, then input_read(&in)
 */
#ifndef INPUT_H
#define INPUT_H

#include <rmq.h>

#include "input/checksum.h"
#include "input/multiline.h"
#include "input/splitter.h"

enum { INPUT_READ_SIZE = 128 * 1024 };	/* what one read(2) asks for */

enum input_status {
	INPUT_RECORD,
	INPUT_MORE,		/* nothing whole is there: poll, then input_read() */
	INPUT_END,
	INPUT_TOO_LONG,		/* record number .records + 1 is longer than .max_message */
	INPUT_MALFORMED,	/* that record cannot be JSON, and its end is not in sight: see .problem */
	INPUT_INVALID,		/* the input as a whole is wrong: see .problem */
	INPUT_FAILED		/* a read failed: see .error */
};

/* A point between two records, with all that is needed to resume reading there. */
struct input_position {
	uint64_t	 offset;
	uint64_t	 lines;		/* delimiters before it */
	bool		 in_array;	/* between the elements of a JSON array */
};

struct input {
	int		 fd;
	const char	*name;		/* for messages */
	bool		 whole;		/* all of it is one record */
	unsigned char	 delimiter;
	bool		 crlf;		/* the delimiter, a newline, counts only together with a CR before it */
	bool		 text;		/* UTF-16 and UTF-32 are refused */
	bool		 refuses_compressed;
	bool		 json;
	bool		 skips_nuls;	/* at the start of a line, where a power cut leaves them in a log */
	struct firstline *firstline;	/* --multiline, or NULL; input_close() frees it */
	size_t		 max_message;
	uint64_t	 records;	/* that were handed out */
	uint64_t	 start, end;	/* offsets of the last record and of what follows it */
	uint64_t	 lines;		/* delimiters before .end */
	bool		 split;		/* --multiline ended the last record at the length limit */
	char		 problem[128];

	struct rmq_buffer buffer;	/* the only record of a whole input may be taken away with it */

	/* Of input.c. */
	size_t		 taken;		/* bytes in front that were handed out */
	size_t		 searched;	/* bytes in front that have no delimiter left */
	int		 error;		/* errno of the read that failed */
	bool		 at_end;
	uint64_t	 padding;	/* skipped NULs before .end that no other byte has followed yet */
	struct splitter	 splitter;
	struct multiline multiline;
	bool		 sums;		/* see input_start_checksum() */
	struct checksum	 checksum;
	uint64_t	 record_line;	/* on which the last record began */
	uint64_t	 consecutive;	/* records before that one which each began one line earlier */
};

/* NULL or "-": standard input.  false: errno tells why. */
bool	input_open(struct input *, const char *file);
enum input_status input_next(struct input *, struct rmq_bytes *record);
/* What input_next() would say, and hand out if record is not NULL. */
enum input_status input_peek(struct input *, struct rmq_bytes *record);
/* After INPUT_MORE: whether the buffer has complete lines of an unfinished --multiline record. */
bool	input_holds_lines(const struct input *in);
/* Ends an unfinished --multiline record, so that input_next() returns it.  Returns false if there is none. */
bool	input_flush(struct input *in);
/* As input_next(), but also returns an unfinished --multiline record.  For a caller that will read no more. */
enum input_status input_next_buffered(struct input *in, struct rmq_bytes *record);
/* After INPUT_MORE: calls input_flush(), drops the incomplete last line, and returns the offset of that line. */
uint64_t input_drop_partial(struct input *in);
/* It stays before skipped NULs until the input goes on or ends, since a log's writer may overwrite them with lines. */
struct input_position input_position(const struct input *in);
/* The line on which a record begins, or 0 if that is no longer known.  number: at most .records + 1. */
uint64_t input_line(const struct input *in, uint64_t number);
struct rmq_bytes input_delimiter(const struct input *in);	/* empty for a whole input */
bool	input_uses_splitter(const struct input *in);	/* whether records end with their JSON objects */
/* Drops what is buffered; the next bytes are those at this position. */
void	input_restart(struct input *in, struct input_position position);
/* Continues this checksum of the bytes before the position with all that is read, until it exceeds its limit. */
void	input_start_checksum(struct input *in, struct checksum before);
struct checksum input_checksum(const struct input *in);	/* includes bytes that were not handed out yet */
/* The next piece of a record that is too long or malformed.  INPUT_RECORD: it was the last, INPUT_MORE: it was not. */
enum input_status input_skip(struct input *, struct rmq_bytes *piece);
struct rmq_bytes input_buffered(const struct input *in);	/* the bytes that were read, but not handed out yet */
/* Removes and returns the buffered bytes, whatever their delimiters, except for the last `keep' ones. */
struct rmq_bytes input_take(struct input *in, size_t keep);
void	input_read(struct input *);	/* once; blocks unless poll() said otherwise */
void	input_read_from(struct input *in, int fd, size_t size);	/* the same; at most INPUT_READ_SIZE bytes */
/* For a caller that reads by itself, and sets .buffer.len, .at_end or .error: INPUT_READ_SIZE bytes, or NULL. */
char	*input_reserve(struct input *in);
void	input_await(struct input *);	/* the same, and waits even if the descriptor does not block */
/* Bytes in all; 0: it is no regular file; UINT64_MAX: its file system has failed, so no offset counts as the end. */
uint64_t input_size(const struct input *);
void	input_close(struct input *);

#endif
