/* SPDX-License-Identifier: MIT */
/* See junit.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <rmq.h>

#include "expect/junit.h"
#include "tool/encoding.h"
#include "tool/save.h"
#include "tool/tool.h"
#include "tool/trust.h"

bool
junit_replaces(const char *path)
{
	char real[PATH_MAX];
	struct stat st;

	return !trust_find(path, real) ||
	    (!trust_is_descriptor(real) && (stat(real, &st) == -1 || S_ISREG(st.st_mode)));
}

/* The mode alone proves nothing: some file systems mark every file as executable. */
bool
junit_is_program(const char *path)
{
	char start[256] = "";
	struct stat st;
	size_t bom;
	FILE *file;

	if (stat(path, &st) == -1 || !S_ISREG(st.st_mode) || (st.st_mode & 0111) == 0 || st.st_size == 0)
		return false;
	if ((file = fopen(path, "r")) == NULL)
		return true;
	bom = encoding_bom_length(start, fread(start, 1, sizeof start - 1, file));
	fclose(file);
	return start[bom + strspn(start + bom, " \t\r\n")] != '<';
}

/* Bytes of the character at s; 0: it is no UTF-8, or none that https://www.w3.org/TR/xml/#charsets allows. */
static size_t
character(const char *s)
{
	size_t len = 1;

	if ((unsigned char)*s < ' ')
		return strchr("\t\n\r", *s) != NULL;
	while (len <= 4 && !rmq_utf8((struct rmq_bytes){ len, s }))
		len++;
	if (len > 4 || strncmp(s, "\xef\xbf\xbe", 3) == 0 || strncmp(s, "\xef\xbf\xbf", 3) == 0)
		return 0;
	return len;
}

static void
put(FILE *to, const char *s)
{
	size_t len;

	for (; *s != '\0'; s += len > 0 ? len : 1)
		if ((len = character(s)) == 0)
			fputs("\xef\xbf\xbd", to);	/* the sign for what is none */
		else if (strchr("<>&\"", *s) != NULL)
			fprintf(to, "&#%d;", *s);
		else
			fwrite(s, 1, len, to);
}

/* A failure is what was tested; an error is that it could not be. */
static void
put_result(FILE *to, const struct test_result *r)
{
	const char *element = r->status == EX_FEWER ? "failure" : "error";

	if (r->why == NULL)
		return;
	fprintf(to, "<%s message=\"", element);
	put(to, r->why);
	fputs("\">", to);
	put(to, r->why);
	fputs("\n", to);
	put(to, r->difference.data != NULL ? r->difference.data : "");
	fprintf(to, "</%s>\n", element);
}

static void
put_test(FILE *to, const struct junit *test)
{
	double secs = (double)test->took / 1000;
	int status = test->result->status;

	fprintf(to, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
	    "<testsuite name=\"expect\" tests=\"1\" failures=\"%d\" errors=\"%d\" skipped=\"0\" time=\"%.3f\">\n"
	    "<testcase classname=\"expect\" name=\"", status == EX_FEWER, status > EX_FEWER, secs);
	put(to, test->name);
	fprintf(to, "\" time=\"%.3f\">\n", secs);
	put_result(to, test->result);
	fputs("</testcase>\n</testsuite>\n</testsuites>\n", to);
}

bool
junit_save(const char *path, const struct junit *test)
{
	char *text = NULL;
	size_t len;
	FILE *to = open_memstream(&text, &len);
	bool saved;
	int why;

	if (to == NULL)
		return false;
	put_test(to, test);
	saved = fclose(to) == 0 && text != NULL && save_file(path, text, 0666);
	why = errno;
	free(text);
	errno = why;
	return saved;
}
