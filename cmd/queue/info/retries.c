/* SPDX-License-Identifier: MIT */
/* queue info: the messages that wait in a worker's retry queues */

#include <stdlib.h>
#include <string.h>

#include "management/text.h"
#include "message/retry_name.h"
#include "queue/info/findings.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"
#include "queue/row.h"
#include "tool/cmdline.h"

/* Peeking uses up a quorum queue's delivery limit, and warns unless --delivery-limit is given, so this adds it. */
json_t *
info_errors_command(const json_t *queue)
{
	char option[48] = "";

	if (info_has_type(queue, "quorum") && info_has_limit(queue, "delivery-limit"))
		snprintf(option, sizeof option, " --delivery-limit %.0f",
		    json_number_value(info_setting(queue, "delivery-limit")));
	else if (info_has_type(queue, "quorum") && info_knows_settings(queue) && objects_release() != 0)
		strlcpy(option, " --delivery-limit -1", sizeof option);
	return json_sprintf("rmq receive -q %s --peek --count-by x-last-error%s",
	    cmdline_word(text_member(queue, "queue")), option);
}

static void
add_unserved(json_t *report, const char *name, double ready)
{
	char *source = text_check(cmdline_quote(name));
	json_t *finding = findings_add(report, FINDING_NOW, "delay_queue_unserved", "Messages are waiting in queue "
	    "'%s' (%.0f), which no worker serves. Start a worker with that delay, or return them now.", name, ready);

	text_set(finding, "command", json_sprintf("rmq move %s%s %s", *name == '-' ? "-- " : "", source,
	    cmdline_word(text_member(report, "queue"))));
	free(source);
}

/* Reports retry queues whose messages no worker returns.  One declared with a dead-letter exchange needs no worker. */
bool
findings_check_delay_queues(json_t *report)
{
	const json_t *queue;
	bool checked = true;
	size_t i;

	json_array_foreach(json_object_get(report, "related_queues"), i, queue) {
		const json_t *exchange = json_object_get(json_object_get(queue, "settings"), "dead-letter-exchange");
		const char *name = text_member(queue, "queue");
		double ready = row_number(queue, "ready"), consumers = row_number(queue, "consumers");

		if (retry_name_delay(name, text_member(report, "queue")) < 0 || ready == 0 || consumers > 0 ||
		    strcmp(text_member(exchange, "source"), "argument") == 0)
			continue;
		if (info_has_type(queue, "classic") && ready > 0 && consumers == 0)
			add_unserved(report, name, ready);
		else
			checked = false;
	}
	return checked;
}
