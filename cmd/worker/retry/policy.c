/* SPDX-License-Identifier: MIT */
/*
 * The options for failures, delays and their queues, and the memory for failures.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "connect/version.h"
#include "tool/quantity.h"
#include "tool/tool.h"
#include "worker/job/exit_map.h"
#include "worker/retry/policy.h"

#define SECOND INT64_C(1000)
#define LONGEST_DELAY INT64_C(0xffffffff)	/* of x-message-ttl */

enum { FIRST_PAUSE = 1000, LONGEST_PAUSE = 60 * 1000 };	/* ms */

static opt_set set_dead_letter, set_delays, set_health_check;

struct policy_options policy_options = {
	.attempts = 6,
	.delays = { SECOND, 3 * SECOND, RETRY_NAME_DEFAULT_DELAYS },
	.ndelays = 5,
	.hold = 3 * SECOND,
	.kill_after = 10 * SECOND,
	.retry_type = RETRY_DEFAULT,
};

static const char *const lost_words[] = { "finish", "kill", NULL };
static const char *const retry_words[] = { "quorum", "classic", "native", NULL };

const struct opt opt_policy[] = {
	{ .help = "Failures" },
	{ 0, "attempts", "N", opt_number, &policy_options.attempts,
	    "runs before a job goes to QUEUE.dead (default: no limit; 6 with retry queues)",
	    .min = 1, .max = POLICY_ATTEMPTS_MAX, .common = true },
	{ 0, "dead-letter", "WHERE", set_dead_letter, &policy_options.dead_queue,
	    "instead of QUEUE.dead: queue:NAME, which must exist, or broker, for the queue's dead-letter exchange" },
	{ 0, "delays", "LIST", set_delays, policy_options.delays,
	    "pauses between attempts; declares the retry queues (default: 1s,3s,5s,30s,5m)" },
	{ 0, "hold", "SECS", opt_seconds, &policy_options.hold,
	    "longest delay for which the worker holds a message; longer delays use a retry queue (default: 3)" },
	{ 0, "exit-map", "LIST", exit_map_set, NULL,
	    "meaning of exit statuses: STATUS=ACTION,... or \"strict\" (default: 0=ack,65=dead,75=later,100=dead)",
	    .many = true },
	{ 0, "health-check", "COMMAND", set_health_check, NULL,
	    "shell command that fails in an outage", .common = true },
	{ 0, "halt-after", "N", opt_number, &policy_options.halt_after,
	    "exit with 75 after N different jobs failed in a row, instead of pausing after 10",
	    .min = 1, .max = POLICY_HALT_MAX },
	{ 0, "job-timeout", "SECS", opt_seconds, &policy_options.job_timeout, "time limit for an attempt", .min = 1,
	    .max = SECOND * 86400 * 7, .common = true },
	{ 0, "kill-after", "SECS", opt_seconds, &policy_options.kill_after,
	    "time from SIGTERM to SIGKILL for a command that exceeds --job-timeout (default: 10)",
	    .max = SECOND * 86400 },
	{ 0, "on-lost", "WHAT", opt_choice, &policy_options.on_lost,
	    "what running commands do when the connection is lost (default: finish)", .choices = lost_words },
	{ 0, "setup", NULL, opt_flag, &policy_options.setup, "declare retry and dead-letter queues; exit" },
	{ 0, "retry-type", "TYPE", opt_choice, &policy_options.retry_type,
	    "type of the retry queues (default: that of the existing ones, or else quorum)",
	    .choices = retry_words },
	{ 0, "retries", .ours = "use --attempts, which also counts the first run" },
	{ 0, "retry-delay", "LIST", set_delays, policy_options.delays, .needs_unit = true },
	{ 0, "backoff", .ours = "use --delays" },
	{ 0, "dlq|dead-letter-queue", .ours = "use --dead-letter=queue:NAME" },
	{ 0 }
};

static const char *
set_dead_letter(const struct opt *o, char *arg)
{
	static const char prefix[] = "queue:";
	const size_t len = strlen(prefix);

	policy_options.dead_queue = NULL;
	policy_options.dead_letter = strcmp(arg, "broker") == 0 ? DEAD_BROKER : DEAD_NAMED_QUEUE;
	if (policy_rejects())
		return NULL;
	return strncmp(arg, prefix, len) == 0 && arg[len] != '\0' ? name_set(o, arg + len) :
	    "must be broker or queue:NAME";
}

static const char *
add_delay(char *word)
{
	struct policy_options *p = &policy_options;
	const struct opt it = { .to = &p->delays[p->ndelays], .min = 1, .max = LONGEST_DELAY };
	const char *wrong;

	if (p->ndelays == POLICY_DELAYS)
		return "too many delays";
	if ((wrong = opt_seconds(&it, word)) == NULL)
		p->ndelays++;
	return wrong;
}

static const char *
set_delays(const struct opt *o, char *arg)
{
	char *copy = strdup(arg), *rest = copy, *word;
	const char *wrong = copy == NULL ? opt_no_memory : NULL;

	policy_options.ndelays = 0;
	while (wrong == NULL && (word = strsep(&rest, ",")) != NULL)
		if (!o->needs_unit || (wrong = quantity_require_unit(word)) == NULL)
			wrong = add_delay(word);
	free(copy);
	return wrong;
}

/* An unset shell variable must not become a check that always passes. */
static const char *
set_health_check(const struct opt *o, char *arg)
{
	(void)o;
	policy_options.health_check = arg;
	return arg[strspn(arg, " \t\n")] == '\0' ? "must not be empty" : NULL;
}

bool
policy_native(void)
{
	return policy_options.retry_type == RETRY_NATIVE;
}

bool
policy_native_works(const struct rmq *mq)
{
	if (version_reaches(mq, 4, 3))
		return true;
	tool_warn("--retry-type=native needs RabbitMQ 4.3 or later, this broker is %s",
	    rmq_server_release(mq) != 0 ? rmq_server_version(mq) : "not known to be that; -v shows what it reports");
	return false;
}

bool
policy_quorum_works(const struct rmq *mq)
{
	return rmq_server_release(mq) == 0 || version_reaches(mq, 3, 10);
}

static bool
is_given(const char *name)
{
	const struct opt *const groups[] = { opt_policy, NULL };

	return opt_is_given(opt_find(groups, name, strlen(name)));
}

void
policy_check(bool counts_jobs)
{
	if (!policy_rejects())
		return;
	if (policy_options.setup || is_given("hold") || is_given("retry-type"))
		tool_usage("--dead-letter=broker uses no other queue, so it excludes --setup, --hold and --retry-type");
	if (counts_jobs && policy_options.attempts > 1)
		tool_usage("--dead-letter=broker forgets a job's attempts when --count or --max-jobs ends the worker; "
		    "give --attempts 1, or use --dead-letter=queue:NAME");
	policy_options.hold = INT64_MAX;
}

bool
policy_wants_queues(void)
{
	return is_given("attempts") || is_given("delays") || policy_options.dead_letter != DEAD_OWN_QUEUE;
}

bool
policy_rejects(void)
{
	return policy_options.dead_letter == DEAD_BROKER;
}

bool
policy_dead_name(const char *queue, char name[POLICY_NAME])
{
	if (policy_options.dead_queue == NULL)
		return retry_name(queue, POLICY_DEAD, false, name);
	return strlcpy(name, policy_options.dead_queue, POLICY_NAME) < POLICY_NAME;
}

bool
policy_is_given(void)
{
	return policy_wants_queues() || is_given("hold") || is_given("retry-type");
}

int64_t
policy_delay(unsigned attempt)
{
	const struct policy_options *o = &policy_options;

	if (attempt >= o->attempts)
		return POLICY_DEAD;
	return o->delays[attempt <= o->ndelays ? attempt - 1 : o->ndelays - 1];
}

int64_t
policy_later(unsigned times)
{
	const struct policy_options *o = &policy_options;
	size_t last = o->attempts <= (int64_t)o->ndelays ? (size_t)o->attempts - 1 : o->ndelays;

	if (last == 0)
		return FIRST_PAUSE;
	return o->delays[times <= last ? times - 1 : last - 1];
}

bool
policy_held(int64_t delay)
{
	bool has_queue = policy_options.attempts > 1;

	return delay != POLICY_DEAD && (delay <= policy_options.hold || !has_queue) && !policy_native();
}

static bool
seen_before(size_t place)
{
	const int64_t *delays = policy_options.delays;

	for (size_t i = 0; i < place; i++)
		if (delays[i] == delays[place])
			return true;
	return false;
}

int64_t
policy_queued_delay(size_t i)
{
	const struct policy_options *o = &policy_options;

	if (policy_native())
		return POLICY_DEAD;
	for (size_t place = 0; place < o->ndelays && (int64_t)place < o->attempts - 1; place++)
		if (!policy_held(o->delays[place]) && !seen_before(place) && i-- == 0)
			return o->delays[place];
	return POLICY_DEAD;
}

int64_t
policy_exit_delay(void)
{
	int64_t first = policy_queued_delay(0);

	return first != POLICY_DEAD ? first : POLICY_NO_DELAY;
}

int64_t
policy_native_delay(unsigned failures)
{
	int64_t delay = policy_options.delays[0] * failures, last = policy_options.delays[policy_options.ndelays - 1];

	return delay < last ? delay : last;
}

/* A lost worker also counts against the messages that it had only prefetched, so one loss is never enough. */
unsigned
policy_native_limit(void)
{
	return policy_options.attempts > 1 ? (unsigned)policy_options.attempts : 2;
}

int64_t
policy_longest_delay(void)
{
	int64_t longest = policy_native() ? policy_native_delay(policy_native_limit()) : 0, delay;

	for (size_t i = 0; (delay = policy_queued_delay(i)) != POLICY_DEAD; i++)
		longest = delay > longest ? delay : longest;
	return longest;
}

/* http://www.isthe.com/chongo/tech/comp/fnv/ */
static uint64_t
hash(uint64_t h, struct rmq_bytes b)
{
	const unsigned char *c = b.data;

	for (size_t i = 0; i < b.len; i++)
		h = (h ^ c[i]) * UINT64_C(0x100000001b3);
	return (h ^ b.len) * UINT64_C(0x100000001b3);
}

static const uint64_t start = UINT64_C(0xcbf29ce484222325);

static uint64_t
hash_delivery(uint64_t h, const struct rmq_delivery *d)
{
	return hash(hash(hash(h, d->exchange), d->routing_key), d->body);
}

uint64_t
policy_name(const struct rmq_delivery *d, const struct rmq_properties *p)
{
	return p->message_id.len > 0 ? hash(start, p->message_id) : hash_delivery(start, d);
}

uint64_t
policy_content(const struct rmq_delivery *d, const struct rmq_properties *p)
{
	return hash_delivery(hash(hash(hash(start, p->message_id), p->reply_to), p->correlation_id), d) | 1;
}

static int
compare(const void *a, const void *b)
{
	uint64_t x = ((const struct policy_entry *)a)->message, y = ((const struct policy_entry *)b)->message;

	return x < y ? -1 : x > y;
}

static struct policy_entry *
find(const struct policy *policy, uint64_t message)
{
	struct policy_entry **found = tfind(&(struct policy_entry){ .message = message }, &policy->index, compare);

	return found != NULL ? *found : NULL;
}

struct policy_entry *
policy_note(struct policy *policy, uint64_t message)
{
	struct policy_entry *entry = find(policy, message);

	if (entry != NULL)
		return entry;
	entry = &policy->entries[policy->count % POLICY_REMEMBERED];
	if (policy->count++ >= POLICY_REMEMBERED)
		tdelete(entry, &policy->index, compare);
	*entry = (struct policy_entry){ .message = message };
	if (tsearch(entry, &policy->index, compare) == NULL)
		tool_fail(EX_OSERR, "cannot take messages: out of memory");
	return entry;
}

struct policy_entry
policy_recall(const struct policy *policy, uint64_t message)
{
	const struct policy_entry *entry = find(policy, message);

	return entry != NULL ? *entry : (struct policy_entry){ 0 };
}

int64_t
policy_backoff(unsigned earlier)
{
	int64_t pause = FIRST_PAUSE;

	while (earlier-- > 0 && pause < LONGEST_PAUSE)
		pause *= 2;
	return pause < LONGEST_PAUSE ? pause : LONGEST_PAUSE;
}

void
policy_succeeded(struct policy *policy, uint64_t message)
{
	struct policy_entry *entry = find(policy, message);

	if (entry != NULL)
		*entry = (struct policy_entry){ .message = message };
}

int64_t
policy_undelayed_ms(void)
{
	return policy_native_delay(1) / 2;
}

void
policy_rejected(struct policy *policy, uint64_t message, unsigned attempt, int64_t now)
{
	struct policy_entry *entry = policy_note(policy, message);

	entry->rejected_attempt = attempt;
	entry->delayed_until = now + policy_undelayed_ms();
}

unsigned
policy_undelayed(struct policy *policy, uint64_t message, int64_t now)
{
	struct policy_entry *entry = find(policy, message);

	if (entry == NULL || now >= entry->delayed_until)
		return 0;
	entry->delayed_until = 0;
	return entry->rejected_attempt;
}
