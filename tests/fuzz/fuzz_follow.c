/* SPDX-License-Identifier: MIT */
/* What --follow reads besides the log: its checkpoint, which must survive a round trip, and the names of siblings. */

#include <jansson.h>

#include "follow/snapshot.h"
#include "fuzz.h"

/* NULL if the text is refused. */
static char *
rewrite(const char *text)
{
	json_t *json = json_loads(text, 0, NULL), *saved = NULL;
	struct rmq_error why = { 0 };
	struct tracker tracker;
	char *written;

	tracker_init(&tracker, "app.log");
	if (json != NULL && snapshot_read(&tracker, json, 0, &why))
		saved = snapshot_write(&tracker);
	written = json_dumps(saved, 0);
	FUZZ_CHECK(json == NULL || written != NULL || why.text[0] != '\0');
	tracker_free(&tracker);
	json_decref(saved);
	json_decref(json);
	return written;
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char *text = fuzz_copy(data, size, 1), *first = rewrite(text), *second = first != NULL ? rewrite(first) : NULL;

	FUZZ_CHECK(first == NULL || (second != NULL && strcmp(first, second) == 0));
	if (listing_classify("app.log", text).kind == LISTING_ROTATED)
		FUZZ_CHECK(strstr(text, ".log") != NULL && strpbrk(text, "0123456789") != NULL);
	free(second);
	free(first);
	free(text);
	return 0;
}
