# SPDX-License-Identifier: MIT
"""A TCP relay. A subclass overrides requests() or replies() to watch, delay or change what passes."""

import contextlib
import socket
import struct
import threading
from urllib.parse import urlsplit

METHOD_FRAME = 1


def in_background(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


def chunks(stream):
    while data := stream.read1(65536):
        yield data


def frames(stream):
    """Yields each AMQP frame after its class and method numbers, which are None unless it is a method frame."""
    with contextlib.suppress(struct.error):  # the stream ends within a frame
        while header := stream.read(7):
            kind, _, size = struct.unpack(">BHI", header)
            payload = stream.read(size + 1)
            yield struct.unpack_from(">HH", payload) if kind == METHOD_FRAME else None, header + payload


def shut_down(end, how):
    with contextlib.suppress(OSError):
        end.shutdown(how)


def copy(source, target, pieces):
    with contextlib.suppress(OSError), source.makefile("rb") as stream:
        for piece in pieces(stream):
            target.sendall(piece)
    shut_down(target, socket.SHUT_WR)


class Relay:
    """Connects each client to the host and port of the first URL that answers."""

    def __init__(self, *urls):
        self.urls, self.ends = [urlsplit(url) for url in urls], []

    def requests(self, stream):
        """Yields what the server gets of one client's stream."""
        return chunks(stream)

    def replies(self, stream):
        """Yields what one client gets of the server's stream."""
        return chunks(stream)

    def url_through(self, listener):
        """The first URL, with the listener's address."""
        login = "".join(self.urls[0].netloc.rpartition("@")[:2])
        return self.urls[0]._replace(netloc=login + "%s:%d" % listener.getsockname()).geturl()

    def serve(self, listener):
        while True:
            in_background(self.handle, listener.accept()[0])

    def print_port_and_serve(self, address="127.0.0.1", port=0):
        listener = socket.create_server((address, port))
        print(listener.getsockname()[1], flush=True)
        self.serve(listener)

    def connect(self):
        for url in self.urls:
            with contextlib.suppress(OSError):
                return socket.create_connection((url.hostname, url.port or 5672))
        raise ConnectionRefusedError

    def handle(self, client):
        with contextlib.suppress(OSError), client, self.connect() as server:
            for end in client, server:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.ends.append(end)
            requests = in_background(copy, client, server, self.requests)
            copy(server, client, self.replies)
            requests.join()

    def cut(self):
        for end in list(self.ends):
            shut_down(end, socket.SHUT_RDWR)
