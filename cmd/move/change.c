/* SPDX-License-Identifier: MIT */
/* See change.h. */

#include <stdlib.h>

#include "message/field.h"
#include "message/properties.h"
#include "move/change.h"

static struct field	*gone;
static size_t		 ngone;

static opt_set add_unset, unset_expiration;

const struct opt opt_unset[] = {
	{ 0, "unset", "NAME", add_unset, NULL, "remove a header or property; NAME can be a glob", .many = true },
	{ 0, "drop-expiration", NULL, unset_expiration, .ours = "--unset expiration" },
	{ 0 }
};

static const char *
add_unset(const struct opt *o, char *arg)
{
	struct field *more = reallocarray(gone, ngone + 1, sizeof *more);
	const char *wrong;

	(void)o;
	if (more == NULL)
		return opt_no_memory;
	gone = more;
	wrong = field_find(&gone[ngone], arg);
	if (wrong == NULL && !field_can_go(&gone[ngone]))
		wrong = "not a header or property";
	ngone += wrong == NULL;
	return wrong;
}

static const char *
unset_expiration(const struct opt *o, char *arg)
{
	static char name[] = "expiration";

	(void)arg;
	return add_unset(o, name);
}

bool
change_copy(struct rmq_properties *p, struct rmq_table *headers)
{
	for (size_t i = 0; i < ngone; i++)
		field_remove(&gone[i], p, headers);
	return properties_change(p);
}
