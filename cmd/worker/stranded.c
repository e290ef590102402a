/* SPDX-License-Identifier: MIT */
/* See stranded.h. */
#include "management/api.h"
#include "process/job.h"
#include "worker/stranded.h"

enum { SAMPLE_MS = 2000, CONNECT_MS = 700 };	/* the second limit is all that a firewall costs */

bool
stranded_open_api(const struct worker *w, int64_t end)
{
	struct rmq_config config = *w->config;

	config.first_limit = CONNECT_MS;
	return api_try_open(&config, end);
}

/* Returns -1 if the API does not answer.  A queue that is missing, or has no sample yet, counts as empty. */
static int64_t
count_stranded(const struct retry_copies *c)
{
	char name[POLICY_NAME];
	int64_t sum = 0;

	for (size_t i = 0; copies_name_quorum_queue(c, i, name); i++) {
		struct rmq_error error;
		json_t *row = api_find("queues", name, "columns=vhost,name,messages_dlx", SAMPLE_MS, &error);

		if (row == NULL && error.code != HTTP_NOT_FOUND)
			return -1;
		sum += json_integer_value(json_object_get(row, "messages_dlx"));
		json_decref(row);
	}
	return sum;
}

void
stranded_sample(struct worker *w)
{
	int64_t end = rmq_now() + SAMPLE_MS, count;
	char name[POLICY_NAME];
	struct worker_queue *q;

	QUEUES_FOREACH(q, w) {
		if (!copies_name_quorum_queue(&q->copies, 0, name))
			continue;
		if (!stranded_open_api(w, end))
			return;
		count = count_stranded(&q->copies);
		job_hide_descriptors();	/* libcurl keeps sockets open, which later jobs would inherit */
		if (count == -1)
			return;
		q->stranded = count;
	}
}
