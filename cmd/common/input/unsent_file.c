/* SPDX-License-Identifier: MIT */
/* See unsent_file.h. */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "input/unsent_file.h"
#include "tool/disk.h"
#include "tool/encoding.h"

void
unsent_file_use(struct unsent_file *f, const char *subject)
{
	f->subject = subject;
}

static void
note_problem(struct unsent_file *f, const char *problem)
{
	if (f->problem[0] == '\0')
		strlcpy(f->problem, problem, sizeof f->problem);
}

static bool
write_piece(int fd, struct rmq_bytes piece)
{
	ssize_t n = 0;

	for (size_t done = 0; done < piece.len && n != -1; done += (size_t)n)
		n = write(fd, (const char *)piece.data + done, piece.len - done);
	return n != -1;
}

/* A cut record would be sent as a whole message, so it is taken out again. */
static void
write_pieces(struct unsent_file *f, const struct rmq_bytes *pieces, size_t count, size_t len)
{
	for (size_t i = 0; i < count; i++)
		if (!write_piece(f->fd, pieces[i])) {
			note_problem(f, strerror(errno));
			f->is_cut = ftruncate(f->fd, (off_t)f->size) == -1;
			return;
		}
	f->size += len;
}

void
unsent_file_add(struct unsent_file *f, struct rmq_bytes record, struct rmq_bytes ending, bool drops_bom)
{
	size_t bom = drops_bom && f->size == 0 ? encoding_bom_length(record.data, record.len) : 0;
	size_t len = bom + record.len + ending.len;
	const char *problem;

	if (f->subject == NULL || f->problem[0] != '\0' || len == 0)
		return;
	if (!backup_exists(&f->backup) && (f->fd = backup_create(&f->backup, "unsent", f->subject, "")) == -1)
		note_problem(f, strerror(errno));
	else if ((problem = backup_claim_space(&f->backup, f->fd, len)) != NULL)
		note_problem(f, problem);
	else
		write_pieces(f, (const struct rmq_bytes[]){ { bom, record.data }, record, ending }, 3, len);
}

void
unsent_file_finish(struct unsent_file *f)
{
	if (!backup_exists(&f->backup))
		return;
	if (disk_sync(f->fd) == DISK_FAILED) {
		note_problem(f, strerror(errno));
		f->is_cut = true;
	}
	if (close(f->fd) == -1) {
		note_problem(f, strerror(errno));
		f->is_cut = true;
	}
	if (f->size == 0)
		backup_remove(&f->backup);
}
