/* SPDX-License-Identifier: MIT */
/*
 * The block that --long prints: it is always complete, and has no control character but its own newlines.  The first
 * byte of the input is the length of the body; then come the body and the encoded properties.
 */
#include <unistd.h>

#include "data/properties.h"
#include "fuzz.h"
#include "output/detail.h"

/* A file gets printable UTF-8 even in the C locale.  There, the C1 controls are 0xc2 and a byte below 0xa0. */
static void
check_printable(FILE *file)
{
	size_t len = (size_t)lseek(fileno(file), 0, SEEK_END);
	unsigned char *text = malloc(len);

	FUZZ_CHECK(len > 0 && text != NULL && pread(fileno(file), text, len, 0) == (ssize_t)len);
	FUZZ_CHECK(text[len - 1] == '\n' && rmq_utf8((struct rmq_bytes){ len, text }));
	for (const unsigned char *c = text; c < text + len; c++)
		FUZZ_CHECK(*c == '\n' || (*c >= ' ' && *c != 0x7f && (*c != 0xc2 || c[1] >= 0xa0)));
	free(text);
}

static void
check_delivery(const struct rmq_delivery *d)
{
	static struct rmq_table scratch;
	static FILE *file;
	struct rmq_error error = { 0 };
	struct rmq_properties p;
	struct output out;
	bool decoded;

	if (file == NULL) {
		FUZZ_CHECK(setenv("LC_ALL", "C", 1) == 0 && (file = tmpfile()) != NULL);
		table_init(&scratch);
	}
	FUZZ_CHECK(ftruncate(fileno(file), 0) == 0 && lseek(fileno(file), 0, SEEK_SET) == 0);
	output_open(&out, fileno(file), false, 1);
	decoded = properties_decode(d->properties, &scratch, &p, &error);
	detail_put(&out, &(struct received){ .delivery = d, .properties = decoded ? &p : NULL, .queue = "q" }, 1);
	output_end(&out, 1);
	output_finish(&out);
	FUZZ_CHECK(out.error == 0 && out.settled == 1);
	output_close(&out);
	check_printable(file);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct rmq_delivery d = { .tag = 1 };
	char *body, *properties;
	size_t len;

	if (size < 1)
		return 0;
	len = data[0] < size - 1 ? data[0] : size - 1;
	body = fuzz_copy(data + 1, len, 0);
	properties = fuzz_copy(data + 1 + len, size - 1 - len, 0);
	d.body = d.exchange = d.routing_key = (struct rmq_bytes){ len, body };
	d.properties = (struct rmq_bytes){ size - 1 - len, properties };
	check_delivery(&d);
	free(properties);
	free(body);
	return 0;
}
