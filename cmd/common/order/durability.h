/* SPDX-License-Identifier: MIT */
/*
 * durability - warns when something durable depends on an exchange that a broker restart removes
 *
 * AMQP reveals durability only by refusing a declaration that differs. That takes the configure permission, and the
 * broker logs each refusal. If the durability cannot be found out, there is no warning.
 */
#ifndef DURABILITY_H
#define DURABILITY_H

#include "order/order.h"

/* Call these once the command's own work has succeeded; they do not change its exit status. */
void	durability_check_binding(struct order_session *s, const struct rmq_binding *binding);
void	durability_check_dead_letters(struct order_session *s, const char *queue, const struct rmq_table *arguments);

#endif
