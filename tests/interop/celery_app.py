# SPDX-License-Identifier: MIT
"""A Celery application on $QUEUE.  As a script, "delay X Y" enqueues add(X, Y); "get X Y" also prints its result.

With $TOPIC, tasks are routed by that topic exchange and the key "task.add".
"""

import os
import sys

import celery
import celery.backends.rpc
import celery.exceptions
import kombu

QUEUE = os.environ["QUEUE"]

# RabbitMQ 4.3 refuses two defaults of Celery 5.2: a prefetch for the whole channel, and transient shared queues.
kombu.Connection.qos_semantics_matches_spec = True


class Backend(celery.backends.rpc.RPCBackend):
    @property
    def binding(self):
        return self.Queue(self.oid, self.exchange, self.oid, durable=True, auto_delete=True)


if "TOPIC" in os.environ:
    route = {"exchange": kombu.Exchange(os.environ["TOPIC"], "topic"), "routing_key": "task.add"}
else:
    route = {"routing_key": QUEUE}

app = celery.Celery(broker=os.environ["AMQP_URL"], backend=f"{__name__}:Backend")
app.conf.update(task_default_queue=QUEUE, task_acks_late=True, worker_enable_remote_control=False,
                task_queues=[kombu.Queue(QUEUE, no_declare=True, **route)])


@app.task(name="tasks.add", ignore_result=True, bind=True)
def add(self, x, y):
    if os.path.exists("broken"):
        raise celery.exceptions.Reject(requeue=False)
    if os.path.exists("flaky") and self.request.retries == 0:
        raise self.retry(countdown=0)
    with open("sums", "a") as sums:
        print(x + y, file=sums)


if __name__ == "__main__":
    action, *numbers = sys.argv[1:]
    result = add.apply_async([int(n) for n in numbers], ignore_result=action != "get")
    if action == "get":
        print(result.get(timeout=60))
