/* SPDX-License-Identifier: MIT */
/* queue info: policies that also match a worker's retry and dead-letter queues, or the exchange for returned copies */

#include <string.h>

#include "management/text.h"
#include "queue/info/findings.h"
#include "queue/info/objects.h"
#include "queue/info/report.h"

/* Settings that can drop or delay retries.  Any overflow but reject-publish turns off at-least-once dead letters. */
static const struct {
	const char	*name, *harmless_value;
} risky_settings[] = {
	{ "expires", NULL }, { "message-ttl", NULL }, { "max-length", NULL }, { "max-length-bytes", NULL },
	{ "delivery-limit", NULL }, { "overflow", "reject-publish" }, { "delayed-retry-type", "disabled" },
};

/*
 * Returns a risky setting that this policy gives the queue, or NULL.  A queue's settings merge its policy with its
 * operator policy, so only the policy's definition tells which of them is responsible.
 */
static const char *
find_risky_setting(const json_t *queue, const char *resource, const char *policy)
{
	const json_t *definition = objects_policy_definition(resource, policy);

	for (size_t i = 0; i < sizeof risky_settings / sizeof *risky_settings; i++) {
		const char *name = risky_settings[i].name, *harmless = risky_settings[i].harmless_value;
		const json_t *setting = json_object_get(json_object_get(queue, "settings"), name);

		if (strcmp(text_member(setting, "source"), "policy") == 0 &&
		    (harmless != NULL ? !info_setting_is(queue, name, harmless) : info_has_limit(queue, name)) &&
		    (definition == NULL || json_equal(json_object_get(definition, name), info_setting(queue, name))))
			return name;
	}
	return NULL;
}

/* Adds one finding for each risky policy, however many retry and dead-letter queues it matches. */
static bool
check_related_queues(json_t *report, const char *member, const char *resource)
{
	const json_t *queues = json_object_get(report, "related_queues"), *queue;
	json_t *seen = text_check(json_object());
	bool checked = json_is_array(queues);
	size_t i;

	json_array_foreach(queues, i, queue) {
		const char *policy = text_member(queue, member), *setting;

		checked = checked && info_knows_settings(queue);
		if (*policy == '\0' || json_object_get(seen, policy) != NULL ||
		    (setting = find_risky_setting(queue, resource, policy)) == NULL)
			continue;
		text_set(seen, policy, json_true());
		findings_add(report, FINDING_POSSIBLE, "policy_on_retry_queue", "Policy '%s' reaches retry or dead "
		    "queues, such as '%s'. Its %s can drop or delay their messages.", policy,
		    text_member(queue, "queue"), setting);
	}
	json_decref(seen);
	return checked;
}

bool
findings_check_policies(json_t *report)
{
	const json_t *exchange = json_object_get(report, "return_exchange");
	bool checked = check_related_queues(report, "policy", "policies");

	check_related_queues(report, "operator_policy", "operator-policies");
	if (*text_member(exchange, "policy") != '\0')
		findings_add(report, FINDING_POSSIBLE, "policy_on_return_exchange", "Policy '%s' reaches the return "
		    "exchange '%s'. If it federates, returned messages are copied to the other site.",
		    text_member(exchange, "policy"), text_member(exchange, "exchange"));
	return checked && info_knows_settings(report) && !json_is_null(exchange);
}
