/* SPDX-License-Identifier: MIT */
/*
 * The messages in hand.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "settle/duplicate.h"
#include "tool/memory.h"
#include "worker/job/tasks.h"

struct task *
task_new(const struct rmq_delivery *d)
{
	struct task *t;

	if ((t = calloc(1, sizeof *t)) == NULL)
		return NULL;
	t->tag = d->tag;
	t->owned = true;
	t->fate = FATE_REQUEUE;
	return t;
}

bool
task_keep(struct task *t, const struct rmq_delivery *d)
{
	t->delivery = *d;
	t->copy = duplicate_bytes(&t->delivery);
	return t->copy != NULL;
}

void
task_set_input_size(struct task *t, size_t size)
{
	memory_account(t->input_size, size);
	t->input_size = size;
}

const char *
task_called(const struct task *t)
{
	static char text[TASK_CALLED_SIZE];
	struct rmq_bytes name = rmq_bytes(t->label), none = { 0 };
	const char *label = label_message(t->has_id ? name : none, name);

	if (t->argument == NULL)
		return label;
	snprintf(text, sizeof text, "%s (argument '%.*s%s')", label, TASK_LABEL - 1, t->argument->text,
	    strlen(t->argument->text) >= TASK_LABEL ? "..." : "");
	return text;
}

void
task_forget_record(struct task *t)
{
	if (t->record == NULL)
		return;
	free(t->record->message_id);
	free(t->record->routing_key);
	rmq_buffer_free(&t->record->batch);
	free(t->record);
	t->record = NULL;
}

void
task_cancel_outgoing(struct task *t)
{
	outbox_cancel(t->outgoing);
	if (t->output.parts != NULL)
		parts_cancel(t->output.parts);
}

void
task_free(struct task *t)
{
	outbox_cancel(t->outgoing);
	job_output_release(&t->output);
	task_forget_record(t);
	argument_free(t->argument);
	free(t->bad_parameter);
	free(t->failure.said);
	free(t->reply);
	free(t->once);
	free(t->key);
	duplicate_free(t->copy, &t->delivery);
	task_set_input_size(t, 0);
	free(t);
}
