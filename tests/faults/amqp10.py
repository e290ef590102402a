# SPDX-License-Identifier: MIT
"""Publishes one AMQP 1.0 message with a UUID application property, which AMQP 0-9-1 cannot represent.

usage: amqp10.py QUEUE BODY    (the broker, user and virtual host are those of AMQP_URL; RabbitMQ 4.0 or newer)
https://docs.oasis-open.org/amqp/core/v1.0/amqp-core-complete-v1.0.pdf
"""
import os
import socket
import struct
import sys
import urllib.parse
import uuid

NULL, FALSE, ZERO = b"\x40", b"\x42", b"\x43"
OPEN, BEGIN, ATTACH, FLOW, TRANSFER, DISPOSITION, CLOSE = 0x10, 0x11, 0x12, 0x13, 0x14, 0x15, 0x18
SOURCE, TARGET, SASL_INIT, SASL_OUTCOME, HEADER, PROPERTIES, DATA = 0x28, 0x29, 0x41, 0x44, 0x70, 0x74, 0x75


def sized(code, text):
    return bytes([code, len(text.encode())]) + text.encode()


def described(code, value):
    return bytes([0, 0x53, code]) + value


def compound(code, items):
    data = b"".join(items)
    return struct.pack(">BII", code, len(data) + 4, len(items)) + data


def fields(code, *items):
    return described(code, compound(0xD0, items))


def send(stream, body, kind=0):
    stream.write(struct.pack(">IBBH", len(body) + 8, 2, kind, 0) + body)
    stream.flush()


def wait_for(stream, code):
    while True:
        (size,) = struct.unpack(">I", stream.read(4))
        if stream.read(size - 4)[6:7] == bytes([code]):
            return


def greet(stream, protocol):
    stream.write(b"AMQP" + bytes([protocol, 1, 0, 0]))
    stream.flush()
    stream.read(8)


def main(queue, body):
    url = urllib.parse.urlsplit(os.environ["AMQP_URL"])
    vhost = urllib.parse.unquote(url.path[1:]) or "/"
    stream = socket.create_connection((url.hostname, url.port), timeout=30).makefile("rwb")
    greet(stream, 3)
    send(stream, fields(SASL_INIT, sized(0xA3, "PLAIN"), sized(0xA0, f"\0{url.username}\0{url.password}")), kind=1)
    wait_for(stream, SASL_OUTCOME)
    greet(stream, 0)
    send(stream, fields(OPEN, sized(0xA1, "test"), sized(0xA1, f"vhost:{vhost}")))
    send(stream, fields(BEGIN, NULL, ZERO, b"\x52\x64", b"\x52\x64"))
    target = fields(TARGET, sized(0xA1, f"/queues/{queue}"))
    send(stream, fields(ATTACH, sized(0xA1, "link"), ZERO, FALSE, NULL, NULL, fields(SOURCE), target, NULL, NULL, ZERO))
    wait_for(stream, FLOW)
    properties = described(PROPERTIES, compound(0xD1, [sized(0xA1, "id"), b"\x98" + uuid.uuid4().bytes]))
    message = fields(HEADER, b"\x41") + properties + described(DATA, sized(0xA0, body))
    send(stream, fields(TRANSFER, ZERO, ZERO, sized(0xA0, "1"), ZERO, FALSE) + message)
    wait_for(stream, DISPOSITION)
    send(stream, fields(CLOSE))
    wait_for(stream, CLOSE)


main(*sys.argv[1:])
