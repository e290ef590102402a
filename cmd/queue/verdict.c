/* SPDX-License-Identifier: MIT */
/* See verdict.h. */

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "management/text.h"
#include "queue/row.h"
#include "queue/verdict.h"
#include "tool/escape.h"
#include "tool/plural.h"

enum check_state { OK, WARNING, UNKNOWN, CRITICAL };	/* by rising severity */

static const struct {
	const char	*heading, *json;
	int		 status;
} states[] = {
	{ "OK", "ok", 0 }, { "WARNING", "warning", 1 }, { "UNKNOWN", "unknown", 3 }, { "CRITICAL", "critical", 2 }
};

static const char *const labels[] = { "ready", "consumers", "unacked", "age" };

static enum check_state
worse(enum check_state a, enum check_state b)
{
	return a > b ? a : b;
}

static bool
violates(enum verdict_metric m, int64_t value, int64_t limit)
{
	return limit >= 0 && (m == VERDICT_CONSUMERS ? value < limit : value > limit);
}

/* Rates one metric.  An unknown ready count is UNKNOWN even without a limit, since the queue then did not answer. */
static enum check_state
metric_state(const struct verdict *v, const struct verdict_queue *q, enum verdict_metric m)
{
	const struct threshold *t = &v->limits[m];
	int64_t value = q->values[m];

	if (value < 0)
		return t->critical >= 0 || m == VERDICT_READY ? UNKNOWN : OK;
	return violates(m, value, t->critical) ? CRITICAL : violates(m, value, t->warning) ? WARNING : OK;
}

static enum check_state
queue_state(const struct verdict *v, const struct verdict_queue *q)
{
	enum check_state state = q->missing ? CRITICAL : OK;

	for (enum verdict_metric m = VERDICT_READY; m < VERDICT_METRICS; m++)
		state = worse(state, metric_state(v, q, m));
	return state;
}

static bool
is_measured(const struct verdict *v, enum verdict_metric m)
{
	return m <= VERDICT_CONSUMERS || v->limits[m].critical >= 0;
}

static double
in_units(enum verdict_metric m, int64_t value)
{
	return m == VERDICT_AGE_MS ? (double)value / 1000 : (double)value;
}

static const char *
unit(enum verdict_metric m)
{
	return m == VERDICT_AGE_MS ? "s" : "";
}

/* Prints text escaped, with "_" in place of the characters that the plugin output format reserves. */
static void
print_safely(const char *text, const char *reserved)
{
	char *safe = text_check(escape_for(isatty(STDOUT_FILENO), text, strlen(text)));

	for (const char *c = safe; *c != '\0'; c++)
		putchar(strchr(reserved, *c) != NULL ? '_' : *c);
	free(safe);
}

static void
print_summary(const struct verdict *v, const struct verdict_queue *q)
{
	print_safely(q->name, "|");
	if (q->missing) {
		fputs(": no such queue", stdout);
		return;
	}
	for (enum verdict_metric m = VERDICT_READY; m < VERDICT_METRICS; m++) {
		enum check_state state = metric_state(v, q, m);

		if (!is_measured(v, m))
			continue;
		printf("%s %s ", m == VERDICT_READY ? ":" : ",", labels[m]);
		if (q->values[m] < 0)
			fputs("unknown", stdout);
		else
			printf("%.15g%s", in_units(m, q->values[m]), unit(m));
		if (state == CRITICAL || state == WARNING)
			printf(" (%s %.15g%s)", m == VERDICT_CONSUMERS ? "min" : "max",
			    in_units(m, state == WARNING ? v->limits[m].warning : v->limits[m].critical), unit(m));
	}
	if (q->held > 0)
		printf(", %lld held for a retry or for dead-lettering", (long long)q->held);
	if (*q->reason != '\0') {
		fputs(" (", stdout);
		print_safely(q->reason, "|");
		putchar(')');
	}
}

/* Prints a limit in the range syntax of monitoring plugins, where "N:" means at least N. */
static void
print_range(enum verdict_metric m, int64_t limit)
{
	putchar(';');
	if (limit >= 0)
		printf("%.15g%s", in_units(m, limit), m == VERDICT_CONSUMERS ? ":" : "");
}

/* Prints a metric as a monitoring plugin's performance data: 'LABEL'=VALUE;WARNING;CRITICAL;MINIMUM */
static void
print_performance(const struct verdict *v, const struct verdict_queue *q, enum verdict_metric m)
{
	fputs(" '", stdout);
	print_safely(q->name, "|='");
	printf(".%s'=", labels[m]);
	if (q->values[m] < 0)
		putchar('U');
	else
		printf("%.15g%s", in_units(m, q->values[m]), unit(m));
	print_range(m, v->limits[m].warning);
	print_range(m, v->limits[m].critical);
	fputs(";0", stdout);
}

/* Prints the status line.  Alerts get truncated, so the worst queues come first, and healthy ones only if all are. */
static void
print_line(const struct verdict *v, enum check_state overall)
{
	const char *separator = " - ";

	printf("QUEUE %s", states[overall].heading);
	if (v->failure != NULL && v->count > 1) {	/* a list of queues could push it out of the alert */
		fputs(separator, stdout);
		print_safely(v->failure, "|");
		separator = "; ";
	}
	for (int state = (int)overall; state >= OK; state--)
		for (const struct verdict_queue *q = v->queues; q < v->queues + v->count; q++)
			if ((int)queue_state(v, q) == state && (state != OK || overall == OK)) {
				fputs(separator, stdout);
				print_summary(v, q);
				separator = "; ";
			}
	if (v->failure != NULL && v->count <= 1) {
		fputs(separator, stdout);
		print_safely(v->failure, "|");
	}
	if (v->not_live > 0)
		printf("; no live count for %zu queue%s, so older statistics were used", v->not_live,
		    plural(v->not_live));
	fputs(v->count > 0 ? " |" : "", stdout);
	for (size_t i = 0; i < v->count; i++)
		for (enum verdict_metric m = VERDICT_READY; m < VERDICT_METRICS; m++)
			if (is_measured(v, m))
				print_performance(v, &v->queues[i], m);
	putchar('\n');
}

static json_t *
queue_json(const struct verdict *v, const struct verdict_queue *q)
{
	const char *reason = q->missing ? "no such queue" : q->reason;
	json_t *object = text_check(json_pack("{s:o?,s:s}", "queue", json_string(q->name),
	    "status", states[queue_state(v, q)].json));

	for (enum verdict_metric m = VERDICT_READY; m < VERDICT_METRICS; m++) {
		json_t *value = q->values[m] < 0 ? json_null() : json_integer((json_int_t)in_units(m, q->values[m]));

		if (json_object_set_new(object, labels[m], value) == -1)
			text_check(NULL);
	}
	if (q->asked_api)
		row_add_held(object, &(struct row){
		    .held = (double)q->held, .delayed = (double)q->delayed, .dead_letters = (double)q->dead_letters });
	if (*reason != '\0')
		json_object_set_new(object, "reason", json_string(reason));
	return object;
}

static void
print_json(const struct verdict *v, enum check_state overall)
{
	json_t *queues = text_check(json_array());

	for (size_t i = 0; i < v->count; i++)
		if (json_array_append_new(queues, queue_json(v, &v->queues[i])) == -1)
			text_check(NULL);
	text_print_json(json_pack("{s:s,s:o,s:o*,s:o*}", "status", states[overall].json, "queues", queues,
	    "without_live_count", v->not_live > 0 ? json_integer((json_int_t)v->not_live) : NULL,
	    "reason", v->failure != NULL ? json_string(v->failure) : NULL), true);
}

int
verdict_print(const struct verdict *verdict)
{
	enum check_state overall = verdict->failure != NULL ? UNKNOWN : OK;

	for (size_t i = 0; i < verdict->count; i++)
		overall = worse(overall, queue_state(verdict, &verdict->queues[i]));
	if (verdict->json)
		print_json(verdict, overall);
	else
		print_line(verdict, overall);
	return states[overall].status;
}
