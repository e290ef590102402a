# SPDX-License-Identifier: MIT
"""Saves what a release left in the broker, and restores it with pika, independently of today's programs."""

import datetime
import json
import pathlib
import subprocess

import pika

BROKER = pathlib.Path(__file__).resolve().parents[2] / "scripts/broker"


def control(*words):
    return subprocess.check_output([BROKER, *words], text=True).strip()


def tagged(value):
    """Header values whose AMQP type JSON would lose."""
    if isinstance(value, datetime.datetime):
        return {"$time": value.isoformat()}
    if isinstance(value, pika.compat.long):
        return {"$int64": int(value)}
    if isinstance(value, list):
        return [tagged(member) for member in value]
    return {name: tagged(member) for name, member in value.items()} if isinstance(value, dict) else value


def untagged(value):
    if "$time" in value:
        return datetime.datetime.fromisoformat(value["$time"])
    return pika.compat.long(value["$int64"]) if "$int64" in value else value


def take(channel, queue):
    method, properties, body = channel.basic_get(queue, auto_ack=True)
    if method is None:
        raise SystemExit(f"no message in {queue}")
    if method.exchange == "" and method.routing_key != queue:  # it came by BCC, which the broker hides
        properties.headers = {**(properties.headers or {}), "BCC": [queue]}
    elif method.routing_key in (properties.headers or {}).get("x-origin-keys", {}):  # a copy by name or its dead letter
        properties.headers["BCC"] = properties.headers["x-origin-keys"][method.routing_key]
    return {"exchange": method.exchange, "routing_key": method.routing_key, "body": body.decode(),
            "properties": tagged({name: value for name, value in vars(properties).items() if value is not None})}


def declarations(vhost):
    definitions = json.loads(control("ctl", "export_definitions", "-"))
    exchanges, queues, bindings = ([item for item in definitions[kind] if item["vhost"] == vhost]
                                   for kind in ("exchanges", "queues", "bindings"))
    for x in exchanges:
        yield "exchange_declare", dict(exchange=x["name"], exchange_type=x["type"], durable=x["durable"],
                                       auto_delete=x["auto_delete"])
    for q in queues:
        yield "queue_declare", dict(queue=q["name"], durable=q["durable"], arguments=q["arguments"])
    for b in bindings:
        if b["destination_type"] == "queue":
            yield "queue_bind", dict(queue=b["destination"], exchange=b["source"], routing_key=b["routing_key"])
        else:
            yield "exchange_bind", dict(destination=b["destination"], source=b["source"], routing_key=b["routing_key"])


def save(url, queues):
    """Returns one pika call a line: all declarations of the virtual host, then a message from each of the queues."""
    parameters = pika.URLParameters(url)
    with pika.BlockingConnection(parameters) as connection:
        messages = [("basic_publish", take(connection.channel(), queue)) for queue in queues]
    return "".join(json.dumps(call) + "\n" for call in [*declarations(parameters.virtual_host), *messages])


def restore(url, queue, text):
    """Deletes the scenario's queues, which an earlier run may have left, and replays the calls."""
    with pika.BlockingConnection(pika.URLParameters(url)) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for suffix in ("", ".2", ".dead"):
            channel.queue_delete(queue + suffix)
        for line in text.splitlines():
            method, arguments = json.loads(line, object_hook=untagged)
            if method == "basic_publish":
                arguments.update(properties=pika.BasicProperties(**arguments["properties"]), mandatory=True)
            getattr(channel, method)(**arguments)
