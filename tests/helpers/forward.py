#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""A port forward to the host and port of a URL. Prints its own port.

usage: forward.py ADDRESS PORT URL
"""

import select
import socket
import socketserver
import sys
import urllib.parse


class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        url = urllib.parse.urlsplit(sys.argv[3])
        with socket.create_connection((url.hostname, url.port or 5672)) as target:
            other = {target: self.request, self.request: target}
            while True:
                for ready in select.select(list(other), [], [])[0]:
                    data = ready.recv(65536)
                    if not data:
                        return
                    other[ready].sendall(data)


socketserver.TCPServer.allow_reuse_address = True
with socketserver.ThreadingTCPServer((sys.argv[1], int(sys.argv[2])), Handler) as server:
    print(server.server_address[1], flush=True)
    server.serve_forever()
