/* SPDX-License-Identifier: MIT */
/* queue bind, queue unbind */
#include "order/order.h"
#include "queue/queue.h"
#include "tool/tool.h"

static struct rmq_binding
destination(char **operands)
{
	if (*operands[0] == '\0')
		tool_usage("a queue needs a name");
	if (*operands[1] == '\0')
		tool_usage("the default exchange takes no bindings; it routes to every queue by name");
	return (struct rmq_binding){ .queue = operands[0] };
}

int
queue_bind(char **operands)
{
	return order_bind(destination(operands), operands + 1);
}

int
queue_unbind(char **operands)
{
	return order_unbind(destination(operands), operands + 1);
}
