#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Accepts connections where a broker is expected, and does not greet.

usage: decoy.py ADDRESS PORT reset|close|hang|http[,...]

Prints its port, and then "accepted BYTES" for each connection, with the size of what the client said first. Several
behaviours apply to one connection each, and the last one to all others.
"""

import socket
import struct
import sys

address, port, behaviours = sys.argv[1], sys.argv[2], sys.argv[3].split(",")
server = socket.create_server((address, int(port)), family=socket.AF_INET6 if ":" in address else socket.AF_INET)
print(server.getsockname()[1], flush=True)
held = []
while True:
    client = server.accept()[0]
    behaviour = behaviours.pop(0) if len(behaviours) > 1 else behaviours[0]
    print("accepted", 0 if behaviour == "reset" else len(client.recv(65536)), flush=True)
    if behaviour == "reset":
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    if behaviour == "http":
        client.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")
    if behaviour in ("hang", "http"):
        held.append(client)
    else:
        client.close()
