/* SPDX-License-Identifier: MIT */
/* See report.h. */

#include <sys/stat.h>

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "publish/report.h"
#include "tool/escape.h"
#include "tool/save.h"

enum { QUOTED_SIZE = 8192 };	/* enough for an error of 1 KiB in which every byte is escaped */
enum { REPORT_SIZE = QUOTED_SIZE + 512 };

/* JSON is UTF-8, but a broker's text may have any bytes.  Leaves `quoted' as it is if memory runs out. */
static void
quote(const char *text, char quoted[QUOTED_SIZE])
{
	char *safe = escape_for(false, text, strlen(text));
	json_t *json = json_string(safe);
	char *dumped = json_dumps(json, JSON_ENCODE_ANY);

	if (dumped != NULL)
		strlcpy(quoted, dumped, QUOTED_SIZE);
	free(dumped);
	json_decref(json);
	free(safe);
}

bool
report_write(const char *path, const struct send_ledger *ledger, int status, const char *error)
{
	bool started = ledger->records.size > 0;
	const struct totals t = started ? ledger_totals(ledger) : (struct totals){ 0 };
	char offset[24] = "null", quoted[QUOTED_SIZE] = "null", text[REPORT_SIZE];

	if (started)
		snprintf(offset, sizeof offset, "%" PRIu64, t.next_offset);
	if (*error != '\0')
		quote(error, quoted);
	snprintf(text, sizeof text, "{\"confirmed\": %" PRIu64 ", \"returned\": %" PRIu64 ", \"nacked\": %" PRIu64
	    ", \"refused\": %" PRIu64 ", \"in_doubt\": %" PRIu64 ", \"unsent\": %" PRIu64
	    ", \"next_input_offset\": %s, \"status\": %d, \"error\": %s}\n",
	    t.confirmed, t.returned, t.nacked, t.refused, t.in_doubt, t.unsent, offset, status, quoted);
	return save_file(path, text, 0666);
}

bool
report_exists(const char *path)
{
	struct stat st;
	json_t *json;
	bool exists;

	if (stat(path, &st) == -1 || !S_ISREG(st.st_mode) || st.st_size >= REPORT_SIZE)
		return false;
	json = json_load_file(path, 0, NULL);
	exists = json_object_get(json, "confirmed") != NULL && json_object_get(json, "next_input_offset") != NULL;
	json_decref(json);
	return exists;
}
